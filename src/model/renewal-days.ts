/**
 * `apply` renews certificates of control planes that expire within this number of days, unless the cluster file has
 * another number. kubeadm issues them for a year.
 */
export const RENEWAL_DAYS = 60;
