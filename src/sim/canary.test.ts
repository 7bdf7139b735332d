import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from './deployment.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { edits } from './testing/edits.ts';

vi.setConfig({ testTimeout: 240_000 });

type Edit = (entry: ClusterEntry) => ClusterEntry;
const CRASHING = { of: 'kubelet.service', state: 'ending', error: 'panic' } as const;
const WORKERS = ['w-1', 'w-2', 'w-3'];

const hold: Edit = (entry) => ({
  ...entry,
  nodes: entry.nodes.map((node) => ({ ...node, hold: node.name === 'w-1' })),
});
const crash = (ill: DamagedCluster, name = 'w-1'): void => ill.fail(name, CRASHING);
const attemptsIn = ({ world }: DamagedCluster): readonly string[] =>
  Object.values(world.cluster!.nodes).flatMap(({ name, annotations }) =>
    Object.keys(annotations).some((key) => key.includes('/attempt-')) ? name : [],
  );

/** Collects the workers that ever have the change. */
function watch({ world }: DamagedCluster, has: (machine: SimMachine) => boolean): () => readonly string[] {
  const reached = new Set<string>();
  const look = (): void => WORKERS.forEach((name) => void (has(world.machine(name)) && reached.add(name)));
  world.onMoment = look;
  return () => (look(), [...reached]);
}

describe('a new kubelet with which no pod starts on w-1', () => {
  const isNew = ({ versions }: SimMachine): boolean => versions['/usr/local/bin/kubelet'] === '1.36.8';

  async function stopped() {
    const ill = new DamagedCluster(edits['a patch release'].file);
    const reached = watch(ill, isNew);
    ill.world.obstacleToPods = (machine) => (machine.name === 'w-1' && isNew(machine) ? 'no sandbox' : undefined);
    expect((await ill.apply()).exitCode).toBe(6);
    expect(reached()).toEqual(['w-1']);
    return { ill, reached };
  }

  it.each<[string, (ill: DamagedCluster) => unknown]>([
    ['stays as it is', () => undefined],
    ['then crash-loops', crash],
    ['is then unreachable', (ill) => ill.world.machine('w-1').cut()],
    ['is then put on hold', (ill) => ill.edit(hold)],
    ['is then left out by --until', (ill) => (ill.world.until = 'w-2')],
    [
      'then crash-loops, after a kubewright that recorded no attempts',
      (ill) => (crash(ill), ill.world.cluster!.put({ ...ill.world.cluster!.nodes['w-1']!, annotations: {} })),
    ],
  ])('goes no further if that node %s, except with --allow', async (_, happen) => {
    const { ill, reached } = await stopped();
    happen(ill);
    for (const _retry of [1, 2]) expect((await ill.apply()).exitCode).not.toBe(0);
    expect(reached()).toEqual(['w-1']);
    await ill.apply(['failed-change=w-1']);
    expect(reached()).toContain('w-2');
  });

  it('names the node and the flag, and lets a label arrive', async () => {
    const { ill } = await stopped();
    ill.world.machine('w-1').cut();
    ill.edit((entry) => ({ ...entry, nodes: entry.nodes.map((node) => ({ ...node, labels: { a: 'b' } })) }));
    const shown = (await ill.plan()).refused.flatMap(({ why, isImplied }) => (isImplied ? [] : why));
    expect(shown).toContain(
      'w-1 got this change, and has not been seen healthy since. Repair it, revert the change, or add --allow failed-change=w-1',
    );
    expect((await ill.apply()).exitCode).toBe(4);
    expect(ill.world.cluster!.nodes['w-2']!.labels['a']).toBe('b');
  });

  it('names the flag also if it retries that node', async () => {
    const { ill } = await stopped();
    const lines = () => ill.world.said.filter((line) => line.includes('--allow failed-change=w-1'));
    expect(lines()).toEqual([]);
    crash(ill);
    expect([(await ill.apply()).exitCode, lines()[0]]).toEqual([6, expect.stringContaining('if the retry there')]);
  });

  it('goes on once the retry there succeeds, and leaves no record', async () => {
    const { ill, reached } = await stopped();
    ill.world.obstacleToPods = () => undefined;
    expect([(await ill.apply()).exitCode, reached(), attemptsIn(ill)]).toEqual([0, WORKERS, []]);
  });

  it('can be rolled back', async () => {
    const { ill } = await stopped();
    ill.edit((entry) => ({ ...entry, version: '1.36.3' }));
    expect([(await ill.apply(['downgrade'])).exitCode, isNew(ill.world.machine('w-1'))]).toEqual([0, false]);
  });
});

describe.each<[string, Edit, Edit, (machine: SimMachine) => boolean]>([
  [
    'a kubelet setting',
    (entry) => ({ ...entry, kubelet: { maxPods: 200 } }),
    (entry) => ({ ...entry, kubelet: {} }),
    (machine) => machine.text(KUBELET_CONFIG).includes('maxPods: 200'),
  ],
  [
    'a kubelet setting with a drain',
    (entry) => ({ ...entry, kubelet: { topologyManagerPolicy: 'best-effort' } }),
    (entry) => ({ ...entry, kubelet: {} }),
    (machine) => machine.text(KUBELET_CONFIG).includes('best-effort'),
  ],
  [
    'an HTTP proxy',
    edits['an HTTP proxy'].file,
    (entry) => ({ ...entry, proxy: undefined }),
    ({ facts }) => JSON.stringify(facts.files).includes('proxy.example.com'),
  ],
])('%s', (_, change, revert, has) => {
  async function triedOn(...workers: readonly string[]) {
    const ill = new DamagedCluster(change);
    for (const name of workers) {
      ill.world.until = name;
      expect((await ill.apply()).exitCode).toBe(0);
    }
    ill.world.until = undefined;
    return ill;
  }

  it('goes no further after --until if the canary has broken since', async () => {
    const ill = await triedOn('w-1');
    const reached = watch(ill, has);
    crash(ill);
    expect([(await ill.apply()).exitCode, reached()]).toEqual([4, ['w-1']]);
  });

  it('goes no further if the canary has undone it, and is then put on hold', async () => {
    const ill = new DamagedCluster(change);
    const reached = watch(ill, has);
    ill.world.obstacleToPods = (machine) => (has(machine) ? 'no sandbox' : undefined);
    await ill.apply();
    ill.edit(hold);
    expect([(await ill.apply()).exitCode, reached(), has(ill.world.machine('w-1'))]).toEqual([4, ['w-1'], false]);
  });

  it('goes no further if the canary starts no pod even after it has undone it', async () => {
    const ill = new DamagedCluster(change);
    const reached = watch(ill, has);
    ill.world.obstacleToPods = ({ name }) => (reached().includes(name) ? 'no sandbox' : undefined);
    for (const _run of [1, 2]) expect((await ill.apply()).exitCode).toBe(6);
    expect(reached()).toEqual(['w-1']);
  });

  it('stops within a run when a node that has passed goes down', async () => {
    const ill = new DamagedCluster(change);
    const reached = watch(ill, has);
    const look = ill.world.onMoment;
    ill.world.onMoment = (machine, moments) => {
      look(machine, moments);
      if (machine.name === 'cp-3' && has(machine)) ill.world.machine('w-1').stop('kubelet.service');
    };
    expect([(await ill.apply()).exitCode, reached()]).toEqual([6, ['w-1']]);
  });

  it('is reverted although canaries break, also during the revert', async () => {
    const ill = await triedOn('w-1', 'w-2', 'w-3');
    ill.world.machine('w-1').cut();
    ill.edit(revert);
    ill.world.until = 'w-2';
    await ill.apply();
    ill.world.until = undefined;
    ill.world.machine('w-2').cut();
    await ill.apply();
    expect(['cp-1', 'w-2', 'w-3'].filter((name) => has(ill.world.machine(name)))).toEqual([]);
  });

  it('passes a worker that broke without it', async () => {
    const ill = new DamagedCluster(change);
    crash(ill);
    for (const _run of [1, 2]) await ill.apply();
    expect(['w-2', 'w-3'].filter((name) => has(ill.world.machine(name)))).toEqual(['w-2', 'w-3']);
  });

  it('reaches a worker after its hold, although another one has died since the rollout ended', async () => {
    const ill = new DamagedCluster((entry) => hold(change(entry)));
    expect([(await ill.apply()).exitCode, attemptsIn(ill)]).toEqual([0, []]);
    ill.world.machine('w-2').cut();
    ill.edit((entry) => ({ ...entry, nodes: entry.nodes.map((node) => ({ ...node, hold: false })) }));
    await ill.apply();
    expect(has(ill.world.machine('w-1'))).toBe(true);
  });
});

it('a corrected value is another change', async () => {
  const ill = new DamagedCluster(edits['a kubelet setting'].file);
  ill.world.until = 'w-1';
  await ill.apply();
  ill.world.until = undefined;
  ill.world.machine('w-1').cut();
  ill.edit((entry) => ({ ...entry, kubelet: { maxPods: 150 } }));
  await ill.apply();
  expect(ill.world.machine('w-3').text(KUBELET_CONFIG)).toContain('maxPods: 150');
});

it('a flag that has failed on a control plane reaches no other while that one is unreachable', async () => {
  const ill = new DamagedCluster(edits['a flag of the API server'].file);
  ill.world.obstacleTo = (text) => (text.includes('event-ttl') ? 'unknown flag' : undefined);
  expect((await ill.apply()).exitCode).toBe(6);
  ill.world.obstacleTo = () => undefined;
  ill.world.machine('cp-1').cut();
  expect((await ill.apply()).exitCode).toBe(4);
  expect(ill.world.machine('cp-2').text(manifestPath('kube-apiserver'))).not.toContain('event-ttl');
});

it("a node's record of something else stops nothing", async () => {
  const ill = new DamagedCluster((entry) => hold(edits['a kubelet setting'].file(entry)));
  const annotations = { 'kubewright.dev/attempt-kubelet': 'begun to=, from=', 'kubewright.dev/attempt-machine': '\n' };
  ill.world.cluster!.put({ ...ill.world.cluster!.nodes['w-1']!, annotations });
  expect((await ill.apply()).exitCode).toBe(0);
});

it('plan lists what --until leaves for later', async () => {
  const ill = new DamagedCluster(edits['a kubelet setting'].file);
  ill.world.until = 'w-1';
  expect((await ill.plan()).json.waiting).toEqual(
    ['w-2', 'w-3'].map((node) => ({
      node,
      why: 'a run without --until',
      waiting: ['change the settings of the kubelet'],
    })),
  );
});

it('a retry needs a test pod also on a canary whose kubelet has crashed since', async () => {
  const ill = new DamagedCluster(edits['a kubelet setting'].file);
  const has = (machine: SimMachine): boolean => machine.text(KUBELET_CONFIG).includes('maxPods: 200');
  const reached = watch(ill, has);
  ill.world.obstacleToPods = (machine) => (has(machine) ? 'no sandbox' : undefined);
  await ill.apply();
  // The repair fails, but the restart with the new settings brings the kubelet back.
  crash(ill);
  await ill.apply();
  expect([reached(), has(ill.world.machine('w-1'))]).toEqual([['w-1'], false]);
});

it.each(['its revert', '--allow'])('an upgrade cannot spread a failed kubelet setting, and needs %s', async (way) => {
  const ill = new DamagedCluster(edits['a kubelet setting'].file);
  ill.world.until = 'w-1';
  await ill.apply();
  ill.world.until = undefined;
  ill.world.machine('w-1').cut();
  ill.edit(edits['a patch release'].file);
  expect(await ill.apply()).toMatchObject({
    exitCode: 5,
    done: [],
    error: { details: [expect.stringContaining('--allow failed-change=w-1')] },
  });
  if (way === 'its revert') {
    ill.edit((entry) => ({ ...entry, kubelet: {}, version: '1.36.3' }));
    await ill.apply();
    ill.edit(edits['a patch release'].file);
  }
  expect((await ill.apply(way === '--allow' ? ['failed-change=w-1'] : [])).done).toContain('w-3/upgrade-kubelet');
});

it('an upgrade cannot spread a failed setting of containerd', async () => {
  const ill = new DamagedCluster((entry) => ({ ...entry, containerd: { runtimes: { other: {} } } }));
  ill.world.until = 'w-1';
  await ill.apply();
  ill.world.until = undefined;
  ill.world.machine('w-1').cut();
  ill.edit(edits['a patch release'].file);
  expect(await ill.apply()).toMatchObject({ exitCode: 5, done: [] });
  expect((await ill.apply(['failed-change=w-1'])).done).toContain('w-3/upgrade-runtime');
});

it('--until another worker leaves a canary drained that starts no pod', async () => {
  const ill = new DamagedCluster(edits['a minor release'].file);
  ill.world.obstacleToPods = ({ name, versions }) =>
    name === 'w-1' && versions['/usr/local/bin/kubelet'] === '1.37.3' ? 'no sandbox' : undefined;
  await ill.apply();
  ill.world.until = 'w-2';
  await ill.apply();
  expect(ill.world.cluster!.nodes['w-1']!.isCordoned).toBe(true);
});

it('an upgrade over two minor versions stays at the one that has broken its canary', async () => {
  const [worker] = plainEntry.nodes.slice(-1);
  const nodes = [plainEntry.nodes[0]!, worker!, { ...worker!, name: 'w-2', address: '10.0.0.22' }];
  const entry = { ...plainEntry, nodes, version: '1.35.12' };
  const old = new SimWorld(clusterOf(entry), new VirtualClock());
  await applyOn(old, loadedOf(clusterOf(entry)));
  const ill = new DamagedCluster(() => ({ ...entry, version: '1.37.3' }), old);
  const kubeletOn = (name: string) => ill.world.machine(name).versions['/usr/local/bin/kubelet'];
  ill.world.obstacleToPods = ({ name }) => (name === 'w-1' && kubeletOn(name) !== '1.35.12' ? 'no sandbox' : undefined);
  expect((await ill.apply()).exitCode).toBe(6);
  crash(ill);
  expect((await ill.apply()).exitCode).not.toBe(0);
  expect(kubeletOn('w-2')).toBe('1.35.12');
});

it('a second try on the canary does not end the first', async () => {
  const ill = new DamagedCluster(edits['a kubelet setting'].file);
  ill.world.until = 'w-1';
  await ill.apply();
  ill.edit((entry) => ({ ...entry, kubelet: { ...entry.kubelet, podPidsLimit: 999 } }));
  await ill.apply();
  ill.world.until = undefined;
  ill.world.machine('w-1').cut();
  ill.edit(edits['a kubelet setting'].file);
  await ill.apply();
  expect(ill.world.machine('w-2').text(KUBELET_CONFIG)).not.toContain('maxPods: 200');
});

it('a retry that fails does not end the rollout', async () => {
  const ill = new DamagedCluster(edits['a kubelet setting'].file);
  const has = (machine: SimMachine): boolean => machine.text(KUBELET_CONFIG).includes('maxPods: 200');
  const holding = (held: string): void =>
    ill.edit((entry) => ({ ...entry, nodes: entry.nodes.map((node) => ({ ...node, hold: node.name === held })) }));
  const reached = watch(ill, has);
  ill.world.until = 'w-1';
  await ill.apply();
  ill.world.until = undefined;
  holding('w-3');
  ill.world.obstacleToPods = (machine) => (machine.name === 'w-2' && has(machine) ? 'no sandbox' : undefined);
  await ill.apply();
  crash(ill, 'w-2');
  expect([(await ill.apply()).exitCode, attemptsIn(ill).includes('w-2')]).toEqual([6, true]);
  holding('none');
  await ill.apply();
  expect(reached()).toEqual(['w-1', 'w-2']);
});

it('a rollback cannot spread a failed kubelet setting, and works after its revert', async () => {
  const ill = new DamagedCluster(edits['a patch release'].file);
  const has = (machine: SimMachine): boolean => machine.text(KUBELET_CONFIG).includes('maxPods: 200');
  await ill.apply();
  ill.edit(edits['a kubelet setting'].file);
  ill.world.until = 'w-1';
  await ill.apply();
  ill.world.until = undefined;
  const canary = ill.world.machine('w-1');
  canary.crashes = (program) => program === 'kubelet' && has(canary);
  canary.stop('kubelet.service');
  ill.edit((entry) => ({ ...entry, version: '1.36.3' }));
  const reached = watch(ill, has);
  expect((await ill.apply(['downgrade'])).error?.details.join()).toMatch(/the new version would also bring.*revert/);
  ill.edit((entry) => ({ ...entry, kubelet: {}, version: '1.36.8' }));
  expect((await ill.apply()).exitCode).toBe(0);
  ill.edit((entry) => ({ ...entry, version: '1.36.3' }));
  const { exitCode, error } = await ill.apply(['downgrade']);
  expect([error?.details, exitCode, reached(), has(canary)]).toEqual([undefined, 0, ['w-1'], false]);
  expect(WORKERS.map((name) => ill.world.machine(name).kubeletVersion)).toEqual(WORKERS.map(() => 'v1.36.3'));
});
