import type { CountsAsNothing } from './differing-fields.ts';

/**
 * Fields of KubeProxyConfiguration that are pointers (k8s.io/kube-proxy/config/v1alpha1).
 * Go writes `null` if nobody set them, so a zero is a real value.
 */
const MEANT = new Set([
  'conntrack.maxPerCore',
  'conntrack.min',
  'conntrack.tcpCloseWaitTimeout',
  'conntrack.tcpEstablishedTimeout',
  'iptables.localhostNodePorts',
  'iptables.masqueradeBit',
  'nftables.masqueradeBit',
  'oomScoreAdj',
]);

export const kubeProxyZeros: CountsAsNothing = (path) => !MEANT.has(path);
