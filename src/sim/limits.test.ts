import { describe, expect, it, vi } from 'vitest';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import type { ClusterEntry } from '../planners/testing/any-cluster.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { edits } from './testing/edits.ts';

vi.setConfig({ testTimeout: 240_000 });

const WORKERS = ['w-1', 'w-2', 'w-3'];
const DRAINING = { topologyManagerPolicy: 'best-effort' };

/** All workers are in one pool, and get a setting that needs a drain. */
const pooled = (maxUnavailable: number | undefined, held = '', more: Partial<ClusterEntry> = { kubelet: DRAINING }) =>
  new DamagedCluster((entry) => ({
    ...entry,
    ...more,
    pools: { apps: { maxUnavailable } },
    nodes: entry.nodes.map((node) =>
      node.role === 'worker' ? { ...node, pool: 'apps', hold: node.name === held } : node,
    ),
  }));

const changedIn = ({ world }: DamagedCluster): readonly string[] =>
  WORKERS.filter((name) => world.machine(name).text(KUBELET_CONFIG).includes('best-effort'));

function cordon({ world: { cluster } }: DamagedCluster, name: string): void {
  cluster!.put({ ...cluster!.nodes[name]!, isCordoned: true });
}

/** The most workers that were out at any moment. */
function watchOut({ world }: DamagedCluster): () => number {
  let most = 0;
  world.onMoment = () => {
    most = Math.max(
      most,
      WORKERS.filter((name) => !world.isReady(name) || world.cluster!.nodes[name]?.isCordoned).length,
    );
  };
  return () => most;
}

describe.each<[string, string, (ill: DamagedCluster) => void]>([
  ['down and on hold', 'w-2', (ill) => ill.world.machine('w-2').cut()],
  ['unreachable', '', (ill) => ill.world.machine('w-2').cut()],
  ['cordoned and on hold', 'w-2', (ill) => cordon(ill, 'w-2')],
])('w-2 is %s', (_, held, happen) => {
  it('with maxUnavailable 1, no other worker is drained without --allow', async () => {
    const ill = pooled(1, held);
    happen(ill);
    expect((await ill.plan()).refused).toContainEqual({
      id: 'w-1/drain-for-kubelet',
      hostId: 'w-1',
      why: 'maxUnavailable is 1, and w-2 is down or cordoned. Bring it back, or add --allow unavailable=w-2',
    });
    expect([(await ill.apply()).exitCode, changedIn(ill)]).toEqual([4, []]);
    await ill.apply(['unavailable=w-2']);
    expect(changedIn(ill)).toEqual(['w-1', 'w-3']);
  });

  it.each([2, undefined])('with maxUnavailable %s, the others take turns', async (limit) => {
    const ill = pooled(limit, held);
    happen(ill);
    const mostOut = watchOut(ill);
    await ill.apply();
    expect([changedIn(ill), mostOut()]).toEqual([['w-1', 'w-3'], 2]);
  });
});

it('a limit stops neither a change without drains nor a new worker', async () => {
  const ill = new DamagedCluster((entry) => ({
    ...edits['a worker joins'].file(edits['a kubelet setting'].file(entry)),
    rollout: { workers: { maxUnavailable: 1 } },
  }));
  cordon(ill, 'w-2');
  const { exitCode, done } = await ill.apply();
  expect([exitCode, done]).toEqual([0, expect.arrayContaining(['w-1/kubelet', 'w-8/join'])]);
});

it('a worker that is out gets its turn, and stays counted while it is cordoned', async () => {
  const ill = pooled(1);
  cordon(ill, 'w-2');
  expect([(await ill.apply()).exitCode, changedIn(ill)]).toEqual([4, ['w-2']]);
});

it('a worker that goes down during the run counts too', async () => {
  const ill = pooled(1);
  ill.world.onMoment = ({ name }) =>
    void (name === 'cp-3' && changedIn(ill).length > 0 && ill.world.machine('w-3').cut());
  expect([(await ill.apply()).exitCode, changedIn(ill)]).toEqual([6, ['w-1']]);
  expect(ill.world.cluster!.nodes['w-2']!.isCordoned).toBeUndefined();
});

it("a node's own commands run at its return while another node is out, and the plan lists the others", async () => {
  const rollout = {
    beforeDrain: [{ run: 'stop daemon', where: 'node' }],
    afterReturn: [{ run: 'start daemon', where: 'node' }, { run: 'clear noout' }],
  };
  const ill = pooled(undefined, 'w-2', { kubelet: DRAINING, rollout });
  const cluster = ill.world.cluster!;
  cluster.put({ ...cluster.nodes['w-2']!, isCordoned: true, annotations: { 'kubewright.dev/commands-due': 'true' } });
  const ofW1 = ({ done }: { readonly done: readonly string[] }) =>
    done.filter((id) => /^w-1\/command-.-after/.test(id));
  const first = await ill.apply();
  expect([first.exitCode, ofW1(first)]).toEqual([0, ['w-1/command-1-after-kubelet']]);
  expect(first.plans[0]!.waiting).toContainEqual({
    node: 'w-1',
    why: 'the uncordon of w-2',
    waiting: ['run clear noout'],
  });
  expect((await ill.apply()).done).toEqual([]);
  const { isCordoned: _cordon, ...back } = cluster.nodes['w-2']!;
  cluster.put(back);
  expect(ofW1(await ill.apply())).toEqual(['w-1/command-2-after-return']);
});

it('an upgrade does not bring a setting whose drain the limit has skipped', async () => {
  const ill = pooled(1, 'w-3');
  cordon(ill, 'w-3');
  expect((await ill.apply()).exitCode).toBe(4);
  ill.edit(edits['a patch release'].file);
  expect(await ill.apply()).toMatchObject({
    exitCode: 5,
    error: { details: [expect.stringContaining('--allow unavailable=w-3')] },
  });
  expect(changedIn(ill)).toEqual([]);
  expect((await ill.apply(['unavailable=w-3'])).exitCode).toBe(0);
});
