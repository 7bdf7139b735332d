import { expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimWorld } from './sim-world.ts';

const deployed = new SimWorld(clusterOf(plainEntry), new VirtualClock());
await applyOn(deployed, loadedOf(clusterOf(plainEntry)));

const joining = { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] } as const;
const quota = { extraArgs: { 'quota-backend-bytes': '4294967296' } };
const metricsOn = (address: string) => ({
  extraArgs: { 'listen-metrics-urls': `http://127.0.0.1:2381,http://${address}:2381` },
});

it.each<readonly [what: string, program: string, change: Partial<ClusterEntry>]>([
  ['a flag of etcd', 'etcd', { etcd: quota }],
  ['a flag of the API server', 'kube-apiserver', { extraArgs: { 'event-ttl': '2h' } }],
  [
    'a flag that each control plane sets for its own etcd',
    'etcd',
    {
      nodes: plainEntry.nodes.map((node) =>
        node.role === 'worker' ? node : { ...node, etcd: metricsOn(node.address) },
      ),
    },
  ],
])('%s changes on one control plane after another, before a new one joins', async (_what, program, change) => {
  const wanted = clusterOf({ ...plainEntry, ...change, nodes: [...(change.nodes ?? plainEntry.nodes), joining] });
  const world = copyWorld(deployed, wanted);
  world.deeds.push(...deployed.deeds);
  const { records } = await applyOn(world, loadedOf(wanted));
  const steps = [...['cp-1', 'cp-2', 'cp-3'].map((node) => `${node}/${program}`), 'cp-4/join'];
  const turns = records.flatMap((record) =>
    (record.type === 'step.started' || record.type === 'step.finished') && steps.includes(record.step)
      ? [record.step]
      : [],
  );
  expect(turns).toEqual(steps.flatMap((step) => [step, step]));
  expect(await judgeWorld(world, wanted)).toEqual([]);
});
