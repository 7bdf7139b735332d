/** A kubelet with an external cloud provider registers with this taint. The cloud controller removes it. */
export const UNINITIALIZED_TAINT = 'node.cloudprovider.kubernetes.io/uninitialized';

/** Such a kubelet writes its `--node-ip` into this annotation of its Node, and other kubelets remove it. */
export const PROVIDED_ADDRESSES = 'alpha.kubernetes.io/provided-node-ip';

export function isUninitialized({ taints }: { readonly taints: readonly { readonly key: string }[] }): boolean {
  return taints.some(({ key }) => key === UNINITIALIZED_TAINT);
}

/** The usual reasons why the taint stays. */
export function initializationAdvice(node: string, addresses: readonly string[]): string {
  return `read the log of the cloud controller. Its pods must tolerate the taints of new nodes, and the cloud must know a machine named ${node} with the address ${addresses.join(' and ')}`;
}
