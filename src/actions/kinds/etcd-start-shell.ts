import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';

/**
 * Defines `kw_free_etcd`, for loops that wait while etcd gets another manifest.
 * While no etcd runs, it closes this node's connections to its own API server.
 *
 * Before a kubelet starts a static pod, it replaces the mirror pod through that API server. Without etcd, both requests
 * hang until they time out (kubernetes 139502). After a closed connection, the kubelet starts the pod and replaces the
 * mirror pod later. If the kernel cannot close sockets, etcd starts after the timeouts.
 */
export const FREE_ETCD_SHELL = `kw_free_etcd() {
  [ -z "$(kw_pids etcd)" ] || return 0
  for own in $(sed -n 's|^ *server: https://\\([0-9.]*:${API_SERVER_PORT}\\)$|\\1|p' ${KUBELET_CONF} 2> /dev/null); do \
ss --kill --tcp state established dst "$own" > /dev/null 2>&1 || :; done
}`;
