import { expect, it, vi } from 'vitest';
import { refuseUnreviewed } from '../app/refusals/refuse-unreviewed.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { DRAINED_ANNOTATION } from '../facts/cluster-facts.ts';
import { HOSTNAME, avoiding, budgetJson, nodeJson, podJson } from '../facts/workloads/testing/api-objects.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn } from './deployment.ts';
import type { ListedWorkloads } from './encode-workloads.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 300_000 });

const nodes = [controlPlane(1), ...[1, 2, 3, 4].map((number) => workerLine(number))];
const next = fileWith('rollout: { workers: { maxUnavailable: 4 } }', nodes, '1.37.2');
const deployed = new SimWorld(next.cluster, new VirtualClock());
await applyOn(deployed, fileWith(undefined, nodes));

function running(lists: ListedWorkloads = {}): SimWorld {
  const world = copyWorld(deployed, next.cluster);
  world.workloads = { nodes: next.cluster.nodes.map(({ name }) => nodeJson(name)), ...lists };
  return world;
}

/** Upgrades the cluster. Returns the numbers of the cordoned workers after each of their drains. */
async function batchesIn(world: SimWorld): Promise<readonly string[]> {
  const batches: string[] = [];
  const { planned, outcome } = await applyOn(world, next, {
    onRecord: ({ records }) => {
      const record = records.at(-1)!;
      if (record.type !== 'step.finished') return;
      const cordoned = [1, 2, 3, 4].filter((number) => world.cluster!.nodes[`w-${number}`]!.isCordoned).join('');
      const [, number = '', step] = /^w-(\d)\/(.*)/.exec(record.step) ?? [];
      if (step === 'drain') batches.push(cordoned);
      if (step === 'upgrade-kubelet' && !cordoned.includes(number)) batches.push(`${number} without a drain`);
    },
  });
  expect([outcome?.result, planned.json.allow]).toEqual(['succeeded', []]);
  return batches;
}

const pinned = (numbers: readonly number[], metadata: object = {}): readonly object[] =>
  numbers.map((n) => podJson(`db-${n}`, `w-${n}`, { metadata, spec: { nodeSelector: { [HOSTNAME]: `w-${n}` } } }));
const budgets = [budgetJson('db', [1, 2])];
const DNS = { namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } };

it.each([
  ['pods of one budget that can move', { pods: [podJson('db-1', 'w-1'), podJson('db-2', 'w-2')], budgets }, ['1234']],
  ['pods of one budget that need their nodes', { pods: pinned([1, 2]), budgets }, ['1', '2', '34']],
  ['all places of CoreDNS', { pods: pinned([3, 4], DNS) }, ['12', '3', '4']],
])('one control plane drains a batch with %s', async (_what, lists, expected) => {
  expect(await batchesIn(running(lists))).toEqual(expected);
});

it.each([
  ['one node at a time', 1, [], false],
  ['two nodes at a time', 2, [], true],
  ['a worker that joins', 1, [workerLine(5)], true],
])('with %s, replicas with a hostPath may move', async (_what, maxUnavailable, more, mayMove) => {
  const settings = `rollout: { workers: { maxUnavailable: ${maxUnavailable} } }`;
  const file = fileWith(`${settings}\nkubelet: { config: { cpuManagerPolicy: static } }`, [...nodes, ...more]);
  const spec = {
    ...avoiding('db'),
    containers: [{ volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', hostPath: { path: '/srv/db' } }],
  };
  const world = copyWorld(deployed, file.cluster);
  const pods = ['cp-1', 'w-1', 'w-2', 'w-3', 'w-4'].map((node, at) => podJson(`db-${at}`, node, { spec }));
  world.workloads = { nodes: next.cluster.nodes.map(({ name }) => nodeJson(name)), pods };
  const { json } = await planOn(world, file);
  expect(json.workloads).toHaveLength(5);
  expect(json.allow?.some((word) => word.startsWith('data-loss'))).toBe(mayMove);
});

it('an interrupted batch brings its drained nodes back first, within the reviewed plan', async () => {
  const world = running();
  const reviewed = (await planOn(world, next)).json;
  for (const [name, mark] of Object.entries({ 'w-1': 'begun', 'w-2': 'true' }))
    world.cluster!.put({
      ...world.cluster!.nodes[name]!,
      isCordoned: true,
      annotations: { [DRAINED_ANNOTATION]: mark },
    });
  const { json } = await planOn(world, next);
  expect(() => refuseUnreviewed(json, reviewed)).not.toThrow();
  expect(() => refuseUnreviewed(reviewed, json)).toThrow('not the reviewed one');
  expect(await batchesIn(world)).toEqual(['1', '34']);
});
