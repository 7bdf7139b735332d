const CONTROL_PLANE_TAINT = 'node-role.kubernetes.io/control-plane';
/**
 * Taints that Kubernetes adds and removes with the state of a node.
 * They are ignored, because the node should accept pods again later.
 */
const STATE_PREFIX = 'node.kubernetes.io/';

/**
 * Whether pods of the cluster itself (CoreDNS, metrics-server) may run on a node with these taints.
 * They tolerate only the taint of control planes.
 */
export function takesSystemPods(taints: readonly { readonly key: string; readonly effect: string }[]): boolean {
  return taints.every(
    ({ key, effect }) =>
      effect === 'PreferNoSchedule' ||
      key.startsWith(STATE_PREFIX) ||
      (key === CONTROL_PLANE_TAINT && effect === 'NoSchedule'),
  );
}

/** The pods of CoreDNS and metrics-server have this label, with these values. */
export const SYSTEM_LABEL = 'k8s-app';
export const DNS_APP = 'kube-dns';
export const SYSTEM_APPS: readonly string[] = [DNS_APP, 'metrics-server'];
