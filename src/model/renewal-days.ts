/**
 * The timer and `apply` renew certificates of control planes that expire within this number of days,
 * unless the cluster file has another number.
 */
export const RENEWAL_DAYS = 60;
