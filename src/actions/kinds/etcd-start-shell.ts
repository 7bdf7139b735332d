/**
 * Defines `kw_free_etcd`, for loops that wait while etcd gets another manifest. It restarts the kubelet once, as soon as the old etcd has ended. Containers keep running.
 *
 * Before a kubelet starts a static pod, it replaces the mirror pod through the API server of its own node. Without etcd, both requests hang until they time out (kubernetes 139502).
 * Meanwhile, requests of clients hang too. A kubelet that has just started does not wait for the API server.
 */
export const FREE_ETCD_SHELL = `is_freed=
kw_free_etcd() { [ -n "$is_freed$(kw_pids etcd)" ] || { is_freed=yes; systemctl restart kubelet.service; }; }`;
