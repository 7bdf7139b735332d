import { expect, it } from 'vitest';
import type { Host } from '../../hosts/host.ts';
import { toHostId } from '../../plan/plan.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { concernedFleet } from './concerned-fleet.ts';

const nodes = [
  ...plainEntry.nodes,
  { name: 'w-2', address: '10.0.1.22', role: 'worker' as const, labels: {}, taints: [] },
];
const fleet = new Map(nodes.map(({ name }) => [toHostId(name), {} as Host]));

it.each<readonly [what: string, nodeNetworks: readonly string[], changed: string, isConcerned: boolean]>([
  ['joins within the networks', ['10.0.1.0/24'], 'w-2', false],
  ['joins outside them', ['10.0.0.0/24'], 'w-2', true],
  ['leaves, and the rules list single nodes', [], 'w-3', true],
  ['leaves, and the rules list only networks', ['10.0.0.0/16'], 'w-3', false],
])('the firewall of another worker, if a worker %s', (_what, nodeNetworks, changed, isConcerned) => {
  const cluster = clusterOf({ ...plainEntry, nodes, machines: { firewall: 'open', nodeNetworks } });
  expect(concernedFleet(cluster, fleet, new Set([changed])).has(toHostId('w-1'))).toBe(isConcerned);
});
