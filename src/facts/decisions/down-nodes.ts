import { NODE_SERVICES } from '../node-services.ts';
import { hostOfNode } from '../observed.ts';
import type { Snapshot } from '../snapshot.ts';

/** Whether a node of the cluster is down. Its Node stays Ready for a while after its kubelet has stopped. */
export function isNodeDown(snapshot: Snapshot, name: string): boolean {
  const node = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes[name] : undefined;
  if (node === undefined) return false;
  const host = hostOfNode(snapshot, name);
  if (!node.isReady || host.state === 'unreachable') return true;
  const units = host.state === 'known' ? host.value.units : {};
  return Object.values(NODE_SERVICES).some((unit) => (units[unit]?.active ?? 'active') !== 'active');
}
