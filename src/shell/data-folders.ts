export const KUBELET_DROP_IN = '/etc/systemd/system/kubelet.service.d/10-kubeadm.conf';

/**
 * Shell that sets `$kw_kubelet_data` to the folder in which this node's kubelet keeps its pods.
 * Certificates and settings are always in /var/lib/kubelet.
 */
export const KUBELET_DATA_SHELL =
  `kw_kubelet_data=$(sed -n 's/^ExecStart=.* --root-dir=\\([^ ]*\\).*/\\1/p' ${KUBELET_DROP_IN} 2>/dev/null) || :; ` +
  '[ -n "$kw_kubelet_data" ] || kw_kubelet_data=/var/lib/kubelet';
