/**
 * The ConfigMap with the addresses that each node's kubelet may have in its serving certificate. It has one entry for
 * each node. Only administrators can write in kube-system. A kubelet's own report would prove nothing.
 */
export const KUBELET_ADDRESSES = { namespace: 'kube-system', name: 'kubewright-addresses' } as const;

/** File of the kubelet's serving certificate and key. The cluster's CA has signed the certificate. */
export const KUBELET_SERVING_CERTIFICATE = '/var/lib/kubelet/pki/kubelet-server-current.pem';

/**
 * A node's entry: its own addresses, and after a blank those that it may also have, as openssl names them.
 * Approvers of earlier releases read only the first word.
 */
export function addressEntry(own: readonly string[], extra: readonly string[]): string {
  const names = extra.map((name) => `${/^[\d.]+$|:/.test(name) ? 'IP' : 'DNS'}:${name}`);
  return `${own.join(',')} ${names.join(',')}`.trim();
}
