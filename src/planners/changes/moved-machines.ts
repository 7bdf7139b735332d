import { componentOf, valueOf } from '../../facts/machine/components.ts';
import type { MachineFacts } from '../../facts/machine/machine-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { majority } from '../../model/quorum.ts';
import { parseReported } from '../../model/reported.ts';

/** The address with which the node joined, from the arguments of its kubelet. */
function joinedAt(machine: MachineFacts): string | undefined {
  return parseReported('address', valueOf(componentOf(machine, 'kubelet'), 'node-ip')?.split(',')[0]);
}

/**
 * Explains why no API server answers if control planes have lost the addresses at which etcd knows their members.
 * Undefined if none has.
 */
export function movedWords(controlPlanes: readonly NodeContext[], snapshot: Snapshot): string | undefined {
  const moved = controlPlanes.flatMap(({ node }) => {
    const host = hostOfNode(snapshot, node.name);
    const from = host.state === 'known' ? joinedAt(host.value) : undefined;
    if (host.state !== 'known' || from === undefined || host.value.addresses.some(({ address }) => address === from))
      return [];
    return [`${node.name} from ${from} to ${node.address.openFor(node.name)}`];
  });
  if (moved.length === 0) return undefined;
  const count = controlPlanes.length;
  return (
    `control planes have new addresses (${moved.join(', ')}). ` +
    `Only ${count - moved.length} of ${count} etcd members have their old address, ` +
    `and a change needs ${majority(count)}. Give the machines their old addresses back, in addition to the new ones`
  );
}
