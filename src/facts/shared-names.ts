/** Entries of ConfigMaps that configure every node. */
export const KUBEADM = { configMap: 'kube-system/kubeadm-config', key: 'ClusterConfiguration' } as const;
export const KUBELET = { configMap: 'kube-system/kubelet-config', key: 'kubelet' } as const;
export const KUBE_PROXY = { configMap: 'kube-system/kube-proxy', key: 'config.conf' } as const;
export const KUBE_PROXY_KUBECONFIG = { configMap: 'kube-system/kube-proxy', key: 'kubeconfig.conf' } as const;
export const CLUSTER_INFO = { configMap: 'kube-public/cluster-info', key: 'kubeconfig' } as const;
/** The workload that reads both entries of kube-proxy, when its pods start. */
export const KUBE_PROXY_WORKLOAD = 'kube-system/DaemonSet/kube-proxy';

export interface SharedName {
  readonly configMap: string;
  readonly key: string;
}

/** Names an entry that cannot be read, and the repair. */
export function unreadableWords({ configMap, key }: SharedName): string {
  const [namespace = '', name = ''] = configMap.split('/');
  const edit = `kubectl -n ${namespace} edit configmap ${name}`;
  return `${key} cannot be read. Compare it with a backup and correct it: ${edit}`;
}
