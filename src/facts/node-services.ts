/** Services that every node of a kubewright cluster needs. */
export const NODE_SERVICES = {
  containerd: 'containerd.service',
  kubelet: 'kubelet.service',
  'the API proxy': 'kubewright-api-proxy.service',
} as const;
