import type { NodeFact } from '../facts/cluster-facts.ts';
import { isUninitialized, PROVIDED_ADDRESSES, UNINITIALIZED_TAINT } from '../model/cloud-provider.ts';
import { KUBELET_DROP_IN } from '../shell/remote-paths.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

export const isInCloud = (machine: SimMachine): boolean =>
  machine.text(KUBELET_DROP_IN).includes(' --cloud-provider=external ');

/** What such a kubelet writes into a new Node. */
export function marksOfCloud(nodeIp: string): Pick<NodeFact, 'annotations' | 'taints'> {
  return {
    annotations: { [PROVIDED_ADDRESSES]: nodeIp },
    taints: [{ key: UNINITIALIZED_TAINT, value: 'true', effect: 'NoSchedule' }],
  };
}

/** The node controller of k8s.io/cloud-provider. It leaves the taint if the cloud does not know the node's address. */
export function initializeNode({ cluster, cloud }: SimWorld, { name, address }: SimMachine): void {
  const [node, external] = [cluster?.nodes[name], cloud.get(address)];
  if (node === undefined || external === undefined || !isUninitialized(node)) return;
  cluster?.put({
    ...node,
    otherAddresses: [external],
    taints: node.taints.filter(({ key }) => key !== UNINITIALIZED_TAINT),
  });
}
