import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath, type StaticPod } from '../facts/kubernetes-paths.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { edits } from './testing/edits.ts';

vi.setConfig({ testTimeout: 300_000 });
const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const THREE = plainEntry;
const ONE = { ...THREE, nodes: THREE.nodes.filter(({ name }) => !PLANES.slice(1).includes(name)) };

async function applied(...entries: readonly ClusterEntry[]): Promise<SimWorld> {
  let world = new SimWorld(clusterOf(entries[0]!), new VirtualClock());
  for (const cluster of entries.map((entry) => clusterOf(entry))) {
    world = copyWorld(world, cluster);
    await applyOn(world, loadedOf(cluster));
  }
  return world;
}

/** The pod crashes on these nodes as long as its manifest has the text. */
function crashWith({ world }: DamagedCluster, pod: StaticPod, text: string, names: readonly string[]): void {
  for (const machine of names.map((name) => world.machine(name)))
    machine.crashes = (program) => program === pod && machine.text(manifestPath(pod)).includes(text);
}

const having = ({ world }: DamagedCluster, pod: StaticPod, text: string): readonly string[] =>
  [...world.machines.values()].flatMap((machine) =>
    machine.text(manifestPath(pod)).includes(text) ? machine.name : [],
  );

describe.each([
  ['a flag of the API server', 'kube-apiserver', 'event-ttl', [['cp-1'], ['cp-3'], ['cp-2', 'cp-3']]],
  ['a flag of etcd', 'etcd', 'quota-backend-bytes', [['cp-1'], ['cp-3']]],
] as const)('%s that crashes after its rollout', async (edit, pod, flag, cases) => {
  const changed = await applied(THREE, edits[edit].file(THREE));

  it.each(cases.map((names) => ({ names })))('on $names is reverted', async ({ names }) => {
    const ill = new DamagedCluster(() => THREE, changed);
    crashWith(ill, pod, flag, names);
    const { exitCode, done } = await ill.apply();
    expect([exitCode, having(ill, pod, flag), ill.world.violations]).toEqual([0, [], []]);
    expect(done.find((id) => id.endsWith(`/${pod}`))).toBe(`${names[0]}/${pod}`);
  });

  it('restarts no other control plane if the revert does not help', async () => {
    const ill = new DamagedCluster(() => THREE, changed);
    crashWith(ill, pod, '', ['cp-3']);
    expect([(await ill.apply()).exitCode, having(ill, pod, flag)]).toEqual([6, PLANES]);
  });
});

describe.each([
  ['etcd', 'etcd', '128Mi', { etcd: { resources: { limits: { memory: '128Mi' } } } }, ['cp-2', 'cp-3']],
  ['the API server', 'kube-apiserver', 'event-ttl', { extraArgs: { 'event-ttl': '2h' } }, PLANES],
] as const)('a setting of %s that takes the API down after its rollout', async (_what, pod, text, change, names) => {
  const changed = await applied(THREE, { ...THREE, ...change });

  it('is reverted by the old file', async () => {
    const ill = new DamagedCluster(() => THREE, changed);
    crashWith(ill, pod, text, names);
    const { exitCode, done } = await ill.apply();
    expect([exitCode, having(ill, pod, text), (await ill.plan()).json.steps]).toEqual([0, [], []]);
    expect(done.filter((id) => /repair|rebuild/.test(id))).toEqual([]);
  });

  it('stays if the file has it', async () => {
    const ill = new DamagedCluster(() => ({ ...THREE, ...change }), changed);
    crashWith(ill, pod, text, names);
    const { exitCode, done } = await ill.apply();
    expect([exitCode === 0, done.filter((id) => id.includes('revert')), having(ill, pod, text)]).toEqual([
      false,
      [],
      PLANES,
    ]);
  });
});

describe('a patch release of etcd that crashes after its rollout', async () => {
  const naming = (entry: ClusterEntry, version: string): ClusterEntry => ({ ...entry, etcd: { version } });
  const BAD = 'etcd:3.6.18';
  const patched = new Map([
    [THREE, await applied(THREE, naming(THREE, '3.6.18'))],
    [ONE, await applied(ONE, naming(ONE, '3.6.18'))],
  ]);

  it.each([
    { entry: THREE, names: ['cp-3'] },
    { entry: THREE, names: ['cp-2', 'cp-3'] },
    { entry: THREE, names: PLANES },
    { entry: ONE, names: ['cp-1'] },
  ])('on $names gives way to the release in the file', async ({ entry, names }) => {
    const ill = new DamagedCluster(() => naming(entry, '3.6.16'), patched.get(entry));
    crashWith(ill, 'etcd', BAD, names);
    const { exitCode, done } = await ill.apply();
    expect([exitCode, having(ill, 'etcd', BAD), (await ill.plan()).json.steps]).toEqual([0, [], []]);
    expect(done.filter((id) => /repair|rebuild/.test(id))).toEqual([]);
  });

  it('goes back only with --allow downgrade while no member crashes', async () => {
    const older = new DamagedCluster(() => naming(THREE, '3.6.16'), patched.get(THREE));
    expect((await older.plan()).json.allow).toEqual(['downgrade']);
    const { error, done } = await older.apply();
    expect([error?.message, done]).toEqual([expect.stringContaining('rolls etcd back from 3.6.18 to 3.6.16'), []]);
    expect([(await older.apply(['downgrade'])).exitCode, having(older, 'etcd', BAD)]).toEqual([0, []]);
    const newer = new DamagedCluster(() => naming(THREE, '3.6.19'), patched.get(THREE));
    expect((await newer.plan()).json.allow).toEqual([]);
  });

  it('does not stop a rollback of Kubernetes', async () => {
    const upgraded = await applied(THREE, naming({ ...THREE, version: '1.36.8' }, '3.6.18'));
    const ill = new DamagedCluster(() => naming(THREE, '3.6.16'), upgraded);
    crashWith(ill, 'etcd', BAD, ['cp-1']);
    const { exitCode } = await ill.apply(['downgrade']);
    expect([exitCode, having(ill, 'etcd', BAD), having(ill, 'kube-apiserver', 'v1.36.8')]).toEqual([0, [], []]);
  });

  it('stays if the file names no release', async () => {
    const ill = new DamagedCluster(() => THREE, patched.get(THREE));
    crashWith(ill, 'etcd', BAD, ['cp-3']);
    expect([(await ill.apply()).exitCode, having(ill, 'etcd', BAD)]).toEqual([4, PLANES]);
  });

  it('stays on all members if the one that crashes fails with the other release too', async () => {
    const ill = new DamagedCluster(() => naming(THREE, '3.6.16'), patched.get(THREE));
    crashWith(ill, 'etcd', '', ['cp-3']);
    expect([(await ill.apply()).exitCode, having(ill, 'etcd', BAD)]).toEqual([6, PLANES]);
  });
});

it('an expired certificate comes before a crashing member, because its renewal brings the quorum back', async () => {
  const ill = new DamagedCluster();
  const [machine, path] = [ill.world.machine('cp-3'), '/etc/kubernetes/pki/etcd/peer.crt'];
  machine.certify(path, { ...machine.facts.certificates[path]!, notAfter: '2020-01-01T00:00:00Z' });
  crashWith(ill, 'etcd', '', ['cp-2']);
  expect((await ill.causes())[0]).toMatchObject({ node: 'cp-3', command: 'kubewright certs renew' });
});
