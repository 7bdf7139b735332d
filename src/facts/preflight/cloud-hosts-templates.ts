/**
 * cloud-init writes `/etc/hosts` from these templates at each boot if `manage_etc_hosts` is true. That setting can come
 * from user data, vendor data or a file on the machine (cloud-init, cc_update_etc_hosts).
 * A line in the template survives in every case.
 */
export const CLOUD_HOSTS_TEMPLATES = [
  '/etc/cloud/templates/hosts.debian.tmpl',
  '/etc/cloud/templates/hosts.redhat.tmpl',
] as const;
