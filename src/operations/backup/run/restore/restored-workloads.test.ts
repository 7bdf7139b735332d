import { expect, it } from 'vitest';
import { KUBELET_CONF } from '../../../../facts/kubernetes-paths.ts';
import { known } from '../../../../plan/fact.ts';
import { toHostId } from '../../../../plan/plan.ts';
import { clusterOf, plainEntry } from '../../../../planners/testing/any-cluster.ts';
import { bareMachines } from '../../../../planners/testing/deploy-input.ts';
import type { PlannedCluster } from '../../../../app/deploy/plan-context.ts';
import type { BackupObjects } from './backup-objects.ts';
import { judgeRestoredWorkloads } from './restored-workloads.ts';

const cluster = clusterOf(plainEntry);
const volumeOn = (node: string) => ({
  name: `on-${node}`,
  claim: 'shop/db',
  path: '/srv/db',
  nodeTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }],
});

it('warns of the local volumes of a bare machine at the old address, and needs no flag', () => {
  const bare = bareMachines(cluster);
  const host = bare.hosts[toHostId('cp-1')];
  if (host?.state !== 'known') throw new Error('there is no cp-1');
  const files = {
    ...host.value.files,
    [KUBELET_CONF]: { type: 'file', sha256: 'k', sizeBytes: 1, mode: '600', owner: 'root:root' },
  };
  const snapshot = { ...bare, hosts: { ...bare.hosts, 'cp-1': known({ ...host.value, files }) } };
  const nodes = Object.fromEntries(cluster.nodes.map(({ name, address }) => [name, address.openFor(name)]));
  const objects = { nodes, pods: [], volumes: ['cp-1', 'w-1'].map(volumeOn) } as unknown as BackupObjects;
  const withWorkloads = judgeRestoredWorkloads(cluster, objects, { kind: 'run', consents: { allowed: [] } });
  expect(withWorkloads({ snapshot, json: {}, consentsNeeded: [] } as unknown as PlannedCluster).json.workloads).toEqual(
    [
      {
        node: 'w-1',
        operation: 'restore',
        moves: [],
        concerns: [{ effect: 'loses-data', object: 'volume on-w-1', why: expect.stringContaining('reinstalled') }],
      },
    ],
  );
});
