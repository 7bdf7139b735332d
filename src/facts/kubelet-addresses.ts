/**
 * The cluster's list of nodes. Only administrators can write in kube-system. A kubelet's own report would prove nothing.
 * - `NODE`: the addresses that its kubelet may have in its serving certificate. Users may add such entries.
 * - `own_NODE`: kubewright has joined it. No node has `_` in its name.
 * - `other_workers`: `spec.otherWorkers` as `PREFIX NETWORK`.
 *
 * kubewright 0.6.0 replaces the whole list, and so leaves no marks. Without signed kubelet certificates it ignores the
 * list, and a worker that it joins then counts as that of others until a run takes it over.
 */
export const KUBELET_ADDRESSES = { namespace: 'kube-system', name: 'kubewright-addresses' } as const;
export const NODE_LIST = `${KUBELET_ADDRESSES.namespace}/${KUBELET_ADDRESSES.name}`;

export const DECLARED_ENTRY = 'other_workers';
export const OWN_PREFIX = 'own_';
export const ownEntry = (node: string): string => `${OWN_PREFIX}${node}`;

/** The nodes that kubewright has joined, or was about to join. */
export const markedIn = (list: Readonly<Record<string, string>> = {}): readonly string[] =>
  Object.keys(list).flatMap((key) => (key.startsWith(OWN_PREFIX) ? key.slice(OWN_PREFIX.length) : []));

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
