import type { ClusterView } from '../facts/cluster-view.ts';
import { nameOfMachine } from '../facts/machines-of-cluster.ts';
import { known, type Fact } from '../../../plan/fact.ts';
import type { Looked } from './look-at-machine.ts';

/**
 * Name of the node that runs on a machine. If the machine was reached at a node's address, only that address counts.
 * Its own list of addresses could otherwise claim the place of another node.
 * `listed` contains the names in a cluster file. A machine of the file never gets the name of another one there.
 */
export function nameOf(
  { host: { target }, facts }: Pick<Looked, 'host' | 'facts'>,
  cluster: Fact<ClusterView>,
  listed: readonly string[],
): string {
  const nodes = cluster.state === 'known' ? cluster.value.nodes : {};
  if (listed.includes(target.name) && target.name in nodes) return target.name;
  const isNodes = Object.values(nodes).some(({ internalIPs }) => internalIPs.includes(target.address));
  const addresses = [{ interface: '', address: target.address, prefixLength: 0 }];
  const name = nameOfMachine(
    facts.state === 'known' && isNodes ? known({ ...facts.value, addresses }) : facts,
    target,
    cluster,
  );
  return listed.includes(name) ? target.name : name;
}
