import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { PKI_DIR, type StaticPod } from '../facts/kubernetes-paths.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { verifyWorld } from './judge-world.ts';
import { SimWorld } from './sim-world.ts';
import { DamagedCluster, type Applied } from './testing/damaged-cluster.ts';
import { leftBehind } from './testing/left-behind.ts';
import { podVersion } from './versions.ts';

vi.setConfig({ testTimeout: 300_000 });
const [OLD, NEW] = ['1.36.3', '1.37.2'];
const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const THREE = plainEntry.nodes;
const ONE = THREE.filter(({ name }) => !PLANES.slice(1).includes(name));
type Nodes = ClusterEntry['nodes'];

const entryOf = (nodes: Nodes, version: string): ClusterEntry => ({ ...plainEntry, nodes, version });

async function applied(nodes: Nodes, version: string, from?: SimWorld): Promise<SimWorld> {
  const cluster = clusterOf(entryOf(nodes, version));
  const world = from === undefined ? new SimWorld(cluster, new VirtualClock()) : copyWorld(from, cluster);
  await applyOn(world, loadedOf(cluster));
  return world;
}

const deployed = await applied(THREE, OLD);
const upgraded = new Map([
  [THREE, await applied(THREE, NEW, deployed)],
  [ONE, await applied(ONE, NEW, await applied(ONE, OLD))],
]);

/** An upgraded cluster whose file has the earlier version again. */
const goingBack = (nodes = THREE, version = OLD, from = upgraded.get(nodes)): DamagedCluster =>
  new DamagedCluster(() => entryOf(nodes, version), from);

function crash(
  { world }: DamagedCluster,
  program: StaticPod | 'kubelet',
  names: readonly string[],
  ...also: string[]
): void {
  for (const machine of names.map((name) => world.machine(name))) {
    const now = program === 'kubelet' ? machine.kubeletVersion.slice(1) : podVersion(machine, program);
    for (const version of [now, ...also]) machine.crashing.add(`${program} ${version}`);
  }
}

/** Until the rollback ends, an earlier API server has newer clients. */
const isSkew = (line: string): boolean => line.includes('is newer than the API server');

/** Everything that does not fit a finished rollback. */
async function leftAfter(ill: DamagedCluster, nodes: Nodes, { exitCode, error }: Applied): Promise<readonly string[]> {
  const { world } = ill;
  if (exitCode !== 0) return [`exit code ${exitCode}: ${error?.message}`];
  return [
    ...world.violations.filter((line) => !isSkew(line)),
    ...leftBehind(world, OLD),
    ...(await verifyWorld(world, clusterOf(entryOf(nodes, OLD)))),
    ...[podVersion(world.machine('cp-1'), 'etcd')].filter((version) => !version.startsWith('3.6.')),
    ...(await ill.plan()).json.steps.map(({ id }) => id),
  ];
}

/** The words of a refusal before any change. */
const refusalOf = ({ error, done }: Applied): string =>
  error?.code === 'refused' && done.length === 0 ? [error.message, ...error.details, error.hint].join('\n') : '';

describe.each(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'] as const)('%s', (program) => {
  const ofWorker = program === 'kubelet' ? ['w-1'] : [];
  it.each([
    ['one of three control planes', THREE, ['cp-1']],
    ['all nodes, with three control planes', THREE, [...PLANES, ...ofWorker]],
    ['all nodes, with one control plane', ONE, ['cp-1', ...ofWorker]],
    ...ofWorker.map((name): [string, Nodes, string[]] => ['the worker of one control plane', ONE, [name]]),
  ])('crashes on %s, and goes back first', async (_where, nodes, names) => {
    const ill = goingBack(nodes);
    crash(ill, program, names);
    const isBlind = program === 'kube-apiserver' && (nodes === ONE || names.length > 1);
    const run = await ill.apply([isBlind ? 'downgrade=objects' : 'downgrade']);
    expect(await leftAfter(ill, nodes, run)).toEqual([]);
    const changes = run.done.filter((id) => !/\/(save-etcd|reporting)$/.test(id));
    expect(changes[0]).toBe(`${names[0]}/roll-back-${program}`);
    expect(run.done).toEqual(expect.arrayContaining(names.map((name) => `${name}/roll-back-${program}`)));
    expect(run.plans.flatMap(({ steps }) => steps).filter(({ id }) => /repair|rebuild/.test(id))).toEqual([]);
    expect(program === 'kube-apiserver' ? [] : ill.world.violations).toEqual([]);
  });
});

describe.each(['DaemonSet/kube-proxy', 'Deployment/coredns'])('the pods of %s', (workload) => {
  it.each([
    ['one node', THREE, 1],
    ['all nodes', THREE, 0],
    ['one node, with one control plane', ONE, 1],
    ['all nodes, with one control plane', ONE, 0],
  ])('crash on %s, and go back before the first drain', async (_where, nodes, ready) => {
    const [ill, name] = [goingBack(nodes), `kube-system/${workload}`];
    const { world } = ill;
    const [clusterVia, image] = [world.clusterVia.bind(world), world.cluster!.workloads[name]!.images![0]];
    const crashes = (): boolean => world.cluster!.workloads[name]!.images![0] === image;
    world.clusterVia = (machine) => {
      const seen = clusterVia(machine);
      if (seen.state !== 'known' || !crashes()) return seen;
      const failing = { ...seen.value.workloads[name]!, desired: 2, ready, isRolledOut: false };
      return { ...seen, value: { ...seen.value, workloads: { ...seen.value.workloads, [name]: failing } } };
    };
    const pod = `False|${name.split('/')[2]}-abc|w-1|CrashLoopBackOff|Error\npanic`;
    ill.answers = (_node, sections) =>
      crashes() && 'node' in sections ? { ...sections, 'workload.0': pod } : sections;
    const run = await ill.apply(['downgrade']);
    expect(run.plans[0]?.faults).toMatchObject([{ code: 'addon-down' }]);
    expect(await leftAfter(ill, nodes, run)).toEqual([]);
    expect(run.done.find((id) => /addons|drain/.test(id))).toBe('cluster/upgrade-addons');
  });
});

it('rolls back two components that crash on one node', async () => {
  const ill = goingBack(ONE);
  crash(ill, 'kubelet', ['cp-1']);
  crash(ill, 'kube-apiserver', ['cp-1']);
  expect(await leftAfter(ill, ONE, await ill.apply(['downgrade=objects']))).toEqual([]);
});

it('shows the first steps and their flag, and changes nothing without that flag', async () => {
  const ill = goingBack(ONE);
  crash(ill, 'kube-apiserver', ['cp-1']);
  const { json } = await ill.plan();
  expect(json).toMatchObject({
    allow: ['downgrade=objects'],
    faults: [{ node: 'cp-1', command: 'kubewright apply --allow downgrade=objects' }],
  });
  expect(json.steps.map(({ id }) => id.replace('cp-1/', ''))).toEqual([
    ...['save-etcd', 'roll-back-kube-apiserver', 'roll-back-kube-controller-manager', 'roll-back-kube-scheduler'],
    'reporting',
  ]);
  expect(refusalOf(await ill.apply())).toMatch(/check spec.kubernetes.version.*--allow downgrade=objects/);
  expect(refusalOf(await ill.apply(['downgrade']))).toMatch(/not checked: what the rollback would lose/);
});

it('changes no version while the file has the newer one', async () => {
  const ill = goingBack(ONE, NEW);
  crash(ill, 'kube-apiserver', ['cp-1']);
  const { plans } = await ill.apply(['downgrade=objects']);
  expect(plans.flatMap(({ steps }) => steps.map(({ id }) => id))).toEqual(['cp-1/repair']);
});

it('repairs an API server that lacks a certificate, and then keeps the usual order', async () => {
  const ill = goingBack();
  const machine = ill.world.machine('cp-1');
  const [path, crashes] = [`${PKI_DIR}/apiserver.crt`, machine.crashes.bind(machine)];
  machine.remove(path);
  machine.crashing.add('without a certificate');
  machine.crashes = (program) => crashes(program) || (program === 'kube-apiserver' && !machine.has(path));
  const run = await ill.apply(['downgrade']);
  expect(run.plans[0]?.steps.map(({ id }) => id)).toEqual(['cp-1/repair']);
  expect(await leftAfter(ill, THREE, run)).toEqual([]);
  expect(ill.world.violations).toEqual([]);
});

it('restores the newer image if the earlier one fails too, and rolls back only the other crashing server', async () => {
  const ill = goingBack();
  crash(ill, 'kube-apiserver', ['cp-1'], OLD);
  crash(ill, 'kube-apiserver', ['cp-2']);
  const { error, done } = await ill.apply(['downgrade']);
  expect(error?.message).toMatch(/a rollback needs all control planes, and the API server is crash-looping on cp-1/);
  expect(PLANES.map((name) => podVersion(ill.world.machine(name), 'kube-apiserver'))).toEqual([NEW, OLD, NEW]);
  expect(done.filter((id) => /kubelet|drain/.test(id))).toEqual([]);
});

describe('a limit', () => {
  it.each([THREE, ONE].map((nodes) => ({ nodes })))('forbids two minor versions', async ({ nodes }) => {
    const ill = goingBack(nodes, '1.35.12');
    crash(ill, 'kube-apiserver', ['cp-1']);
    expect(refusalOf(await ill.apply(['downgrade=objects']))).toMatch(/more than one minor version/);
  });

  it('forbids them in two steps too, although the record is out of reach', async () => {
    const ill = goingBack(ONE, '1.35.12', await applied(ONE, OLD, upgraded.get(ONE)));
    crash(ill, 'kube-apiserver', ['cp-1']);
    expect(refusalOf(await ill.apply(['downgrade=objects']))).toMatch(/has run 1.37.2/);
  });

  it('keeps a crashing API server while others serve and a newer kubelet is unreachable', async () => {
    const ill = goingBack();
    crash(ill, 'kube-apiserver', ['cp-1']);
    ill.world.machine('w-1').cut();
    expect(refusalOf(await ill.apply(['downgrade']))).toMatch(/cannot roll back w-1/);
  });

  it('does not keep the only API server down for such a kubelet', async () => {
    const ill = goingBack(ONE);
    crash(ill, 'kube-apiserver', ['cp-1']);
    ill.world.machine('w-1').cut();
    expect((await ill.apply(['downgrade=objects'])).error?.details.join()).toMatch(/cannot roll back w-1/);
    expect(ill.world.isServing(ill.world.machine('cp-1'))).toBe(true);
  });
});

describe('an etcd member of the newer minor version that crashes', () => {
  it('goes back while another member still has the earlier one', async () => {
    const failed = copyWorld(deployed, clusterOf(entryOf(THREE, NEW)));
    failed.obstacleTo = (text) => (text.includes(`kube-apiserver:v${NEW}`) ? 'broken' : undefined);
    await applyOn(failed, loadedOf(clusterOf(entryOf(THREE, NEW))));
    const ill = goingBack(THREE, OLD, failed);
    expect(podVersion(ill.world.machine('cp-1'), 'etcd')).toMatch(/^3\.7/);
    crash(ill, 'etcd', ['cp-1']);
    const run = await ill.apply(['downgrade']);
    expect(run.done[0]).toBe('cp-1/roll-back-etcd');
    expect(await leftAfter(ill, THREE, run)).toEqual([]);
  });

  it.each([
    [THREE, ['cp-2'], /kubewright node remove cp-2/],
    [THREE, ['cp-1', 'cp-2'], /kubewright recover/],
    [THREE, PLANES, /kubewright restore cp-1:before-1.37.2-etcd-3.6.8 /],
    [ONE, ['cp-1'], /kubewright restore cp-1:before-1.37.2-etcd-3.6.8 /],
  ])('otherwise stops the run before any change (%#)', async (nodes, names, advice) => {
    const ill = goingBack(nodes);
    crash(ill, 'etcd', names);
    const snapshots = '/s/before-1.37.2-etcd-3.6.8.db 9 400\n/s/etcd-later.db 9 500';
    ill.answers = (node, sections) => (node === 'cp-1' && 'node' in sections ? { ...sections, snapshots } : sections);
    expect(refusalOf(await ill.apply(['downgrade=objects']))).toMatch(advice);
  });

  it('leaves the cluster as advised, and the others go back', async () => {
    const ill = goingBack();
    crash(ill, 'etcd', ['cp-2']);
    const others = THREE.filter(({ name }) => name !== 'cp-2');
    const { outcome } = await applyOn(ill.world, loadedOf(clusterOf(entryOf(others, NEW))));
    expect(outcome?.failed).toEqual([]);
    const rest = goingBack(others, OLD, ill.world);
    expect(await leftAfter(rest, others, await rest.apply(['downgrade']))).toEqual([]);
  });
});
