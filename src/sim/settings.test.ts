import { parse, stringify } from 'yaml';
import { beforeAll, describe, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import type { Cluster } from '../model/cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { mishaps, withMishap } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { pointsOf } from './testing/sweep-points.ts';
import { ADMISSION_CONFIG } from '../shell/remote-paths.ts';
import { clusterOf, plainEntry, type ClusterEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';

const RECORDS = ['cp-1/applied', 'cp-2/applied', 'cp-3/applied'];

const workers = [1, 2, 3, 4, 5].map((number): NodeEntry => ({
  name: `w-${number}`,
  address: `10.0.0.${20 + number}`,
  role: 'worker',
  labels: {},
  taints: [],
}));
const entry: ClusterEntry = {
  ...plainEntry,
  nodes: [...plainEntry.nodes.filter(({ role }) => role === 'control-plane'), ...workers],
};
const cluster = clusterOf(entry);
let deployed: SimWorld;

beforeAll(async () => {
  deployed = new SimWorld(cluster, new VirtualClock());
  await applyOn(deployed, loadedOf(cluster));
});

function running(as = cluster): SimWorld {
  const world = copyWorld(deployed, as);
  world.deeds.push(...deployed.deeds);
  return world;
}
const changed = (change: Partial<ClusterEntry>): Cluster => clusterOf({ ...entry, ...change });

interface Applied {
  readonly steps: readonly string[];
  readonly started: readonly string[];
  readonly failed: readonly string[];
}

async function apply(world: SimWorld, wanted: Cluster): Promise<Applied> {
  const { planned, records, outcome } = await applyOn(world, loadedOf(wanted));
  const started = records.flatMap((record) => (record.type === 'step.started' ? [record.step] : []));
  return {
    steps: planned.plan.steps.map(({ id }) => id),
    started,
    failed: outcome?.failed.map(({ step }) => step) ?? [],
  };
}

describe('a changed setting of all kubelets', () => {
  const wanted = changed({ kubelet: { maxPods: 200, syncFrequency: '90s' } });

  it(
    'reaches one worker, then control planes one after another, ' +
      'then workers in small groups, then what kubeadm gives to nodes that join',
    async () => {
      const world = running();
      const { steps, failed } = await apply(world, wanted);
      expect(failed).toEqual([]);
      expect(steps).toEqual([
        'cluster/dns',
        ...['w-1', 'cp-1', 'cp-2', 'cp-3', 'w-2', 'w-3', 'w-4', 'w-5'].map((node) => `${node}/kubelet`),
        ...RECORDS,
        'cluster/kubelet-settings',
        'cluster/end-rollout',
        'cluster/authors',
      ]);
      for (const machine of world.machines.values())
        expect(parse(machine.text(KUBELET_CONFIG))).toMatchObject({
          maxPods: 200,
          syncFrequency: '90s',
          clusterDomain: 'cluster.local',
        });
      expect(world.cluster?.configMaps['kube-system/kubelet-config']?.['kubelet']).toContain('maxPods: 200');
      expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
      expect(await judgeWorld(world, wanted)).toEqual([]);
    },
  );

  it('stops at the first node that is not Ready with it, and leaves that as it was', async () => {
    const world = running();
    world.obstacleTo = (text) => (text.includes('maxPods') ? 'maxPods is refused' : undefined);
    const { failed } = await apply(world, wanted);
    expect(failed).toEqual(['w-1/kubelet']);
    for (const machine of world.machines.values()) expect(machine.text(KUBELET_CONFIG)).not.toContain('maxPods');
    expect(world.cluster?.configMaps['kube-system/kubelet-config']?.['kubelet']).not.toContain('maxPods');
    expect((await planOn(world, loadedOf(cluster))).plan.steps.map(({ id }) => id)).toEqual(['cluster/dns']);
  });
});

it('a changed setting of one kubelet changes that node only', async () => {
  const nodes = entry.nodes.map((node) =>
    node.name === 'w-2' ? { ...node, kubelet: { config: { maxPods: 50 } } } : node,
  );
  const { steps } = await apply(running(), changed({ nodes }));
  expect(steps).toEqual(['w-2/prepare', 'w-2/kubelet', 'cluster/end-rollout', 'cluster/authors']);
});

it('a configuration that somebody has changed by hand is shown with the difference and put back', async () => {
  const world = running();
  const machine = world.machine('w-3');
  const before = parse(machine.text(KUBELET_CONFIG)) as object;
  machine.write(
    KUBELET_CONFIG,
    stringify({ ...before, readOnlyPort: 10_255, authentication: { anonymous: { enabled: true } } }),
    { mode: '600' },
  );
  const { plan } = await planOn(world, loadedOf(cluster));
  expect(plan.steps.map(({ id }) => id)).toEqual(['w-3/kubelet', 'cluster/end-rollout']);
  await apply(world, cluster);
  expect(parse(machine.text(KUBELET_CONFIG))).toEqual(before);
});

describe('a changed flag of a control plane component', () => {
  const wanted = changed({ scheduler: { extraArgs: { 'kube-api-qps': '60' } } });
  const command = (world: SimWorld, node: string): readonly string[] => world.machine(node).command('kube-scheduler');

  it('starts that component again, on one control plane after another, each proven before the next', async () => {
    const world = running();
    const { steps, started, failed } = await apply(world, wanted);
    expect(failed).toEqual([]);
    const turns = ['cp-1', 'cp-2', 'cp-3'].flatMap((node) => [
      `${node}/kube-scheduler`,
      `${node}/prove`,
      `${node}/applied`,
    ]);
    expect(steps).toEqual([...turns, 'cluster/control-plane-settings', 'cluster/end-rollout', 'cluster/authors']);
    expect(started.filter((id) => !steps.slice(-2).includes(id))).toEqual(steps.slice(0, -2));
    for (const node of ['cp-1', 'cp-2', 'cp-3']) expect(command(world, node)).toContain('--kube-api-qps=60');
    expect(world.cluster?.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration']).toContain('kube-api-qps');
    expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
    expect(await judgeWorld(world, wanted)).toEqual([]);
  });

  it('stops at the first control plane on which it does not work, and leaves that as it was', async () => {
    const world = running();
    const before = command(world, 'cp-1');
    world.obstacleTo = (text) => (text.includes('kube-api-qps') ? 'unknown flag: --kube-api-qps' : undefined);
    const { failed } = await apply(world, wanted);
    expect(failed).toEqual(['cp-1/kube-scheduler']);
    for (const node of ['cp-1', 'cp-2', 'cp-3']) expect(command(world, node)).toEqual(before);
    expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);
  });

  it('reaches a control plane that joins in the same run', async () => {
    const cp4: NodeEntry = { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] };
    const larger = changed({ nodes: [...entry.nodes, cp4], scheduler: { extraArgs: { 'kube-api-qps': '60' } } });
    const world = running(larger);
    expect((await apply(world, larger)).failed).toEqual([]);
    expect(command(world, 'cp-4')).toContain('--kube-api-qps=60');
    expect((await planOn(world, loadedOf(larger))).plan.steps).toEqual([]);
  });
});

it('flags that somebody has changed by hand are shown with the difference and put back', async () => {
  const world = running();
  const path = manifestPath('kube-apiserver');
  const machine = world.machine('cp-2');
  const before = machine.command('kube-apiserver');
  machine.write(path, machine.text(path).replace('--authorization-mode=Node,RBAC', '--authorization-mode=AlwaysAllow'));
  const { plan } = await planOn(world, loadedOf(cluster));
  expect(plan.steps.map(({ id }) => id)).toEqual(['cp-2/kube-apiserver', 'cp-2/prove', 'cluster/end-rollout']);
  await apply(world, cluster);
  expect(machine.command('kube-apiserver')).toEqual(before);
});

it('a flag of one node changes that node only, and goes when the file no longer has it', async () => {
  const bound = { extraArgs: { 'bind-address': '10.0.0.12' } };
  const nodes = entry.nodes.map((node) => (node.name === 'cp-2' ? { ...node, controllerManager: bound } : node));
  const world = running();
  const before = world.machine('cp-2').command('kube-controller-manager');
  const steps = ['cp-2/prepare', 'cp-2/kube-controller-manager', 'cp-2/prove', 'cp-2/applied', 'cluster/end-rollout'];
  expect((await apply(world, changed({ nodes }))).steps).toEqual([...steps, 'cluster/authors']);
  expect(world.machine('cp-2').command('kube-controller-manager').at(-1)).toBe('--bind-address=10.0.0.12');
  expect((await apply(world, cluster)).steps).toEqual(steps);
  expect(world.machine('cp-2').command('kube-controller-manager')).toEqual(before);
});

it.each([
  ['::', 'https://127.0.0.1:10257'],
  ['::1', 'https://[::1]:10257'],
])('a component that serves at %s is asked for its health at %s', async (address, server) => {
  const nodes = entry.nodes.map((node) =>
    node.name === 'cp-2' ? { ...node, controllerManager: { extraArgs: { 'bind-address': address } } } : node,
  );
  const { plan } = await planOn(running(), loadedOf(changed({ nodes })));
  const actions = plan.steps.flatMap((step) => step.actions.map(({ action }) => action));
  expect(actions.find(({ kind }) => kind === 'component-settings')).toMatchObject({
    component: 'kube-controller-manager',
    health: { server },
  });
});

it('a new name of the API gets into the certificate of each control plane, without a restart', async () => {
  const wanted = changed({ certSANs: ['k8s.example.com', '203.0.113.7'] });
  const world = running();
  const { steps, failed } = await apply(world, wanted);
  expect(failed).toEqual([]);
  expect(steps).toEqual([
    ...['cp-1', 'cp-2', 'cp-3'].flatMap((node) => [`${node}/serving-certificate`, `${node}/applied`]),
    'cluster/control-plane-settings',
    'cluster/authors',
  ]);
  expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
  const back = await apply(world, cluster);
  expect(back).toMatchObject({ steps: steps.slice(0, -1), failed: [] });
  for (const name of ['cp-1', 'cp-2', 'cp-3']) {
    const { names, addresses } = world.machine(name).facts.certificates['/etc/kubernetes/pki/apiserver.crt']!;
    expect([...names, ...addresses]).not.toEqual(
      expect.arrayContaining([expect.stringMatching(/example\.com|203\.0\.113/)]),
    );
    expect(names).toContain(name);
  }
  expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);
});

it('a changed setting of kube-proxy gets into its configuration, and its pods start again', async () => {
  const wanted = changed({ kubeProxy: { conntrack: { tcpCloseWaitTimeout: '30m' } } });
  const world = running();
  const { steps, failed } = await apply(world, wanted);
  expect(failed).toEqual([]);
  expect(steps).toEqual(['cluster/dns', ...RECORDS, 'cluster/kube-proxy-settings', 'cluster/authors']);
  expect(world.cluster?.configMaps['kube-system/kube-proxy']?.['config.conf']).toContain('tcpCloseWaitTimeout: 30m');
  expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
});

it('an add-on that is switched off is removed, and comes back when it is switched on', async () => {
  const world = running();
  const without = changed({ metricsServer: false });
  expect((await apply(world, without)).steps).toEqual(['cluster/metrics-server']);
  expect(Object.keys(world.cluster?.workloads ?? {})).not.toContain('kube-system/Deployment/metrics-server');
  expect((await planOn(world, loadedOf(without))).plan.steps).toEqual([]);
  expect((await apply(world, cluster)).steps).toContain('cluster/metrics-server');
});

it('an object of an add-on that somebody has changed or deleted is put back', async () => {
  const world = running();
  const { cluster: held } = world;
  if (held === undefined) throw new Error('there is no cluster');
  const service = held.objects['service/metrics-server'];
  held.objects = {
    ...held.objects,
    'service/metrics-server': { ...service, spec: { selector: {} } },
    'clusterrole/flannel': null,
  };
  const { plan } = await planOn(world, loadedOf(cluster));
  expect(plan.steps.slice(0, 2).map(({ id, why }) => `${id}: ${why}`)).toEqual([
    'cluster/network: still to do: apply flannel, because clusterrole/flannel was changed',
    'cluster/metrics-server: still to do: apply metrics-server, because service/metrics-server was changed',
  ]);
  await apply(world, cluster);
  expect(world.cluster?.objects['service/metrics-server']).toEqual(service);
  expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);
});

it('a Pod Security Standard leaves the API servers, and comes back', async () => {
  const wanted = changed({ podSecurity: 'privileged' });
  const world = running();
  const flag = `--admission-control-config-file=${ADMISSION_CONFIG}`;
  const nodes = ['cp-1', 'cp-2', 'cp-3'];
  expect((await planOn(world, loadedOf(wanted))).json.settings).toMatchObject([
    { key: 'spec.podSecurity', from: 'baseline', to: 'privileged' },
  ]);
  expect((await apply(world, wanted)).failed).toEqual([]);
  expect(world.machine('cp-3').command('kube-apiserver')).not.toContain(flag);
  for (const node of nodes) world.machine(node).remove(ADMISSION_CONFIG);
  expect((await apply(world, changed({ podSecurity: 'baseline' }))).steps).toEqual([
    ...nodes.map((node) => `${node}/prepare`),
    ...nodes.flatMap((node) => [`${node}/kube-apiserver`, `${node}/prove`, `${node}/applied`]),
    'cluster/control-plane-settings',
    'cluster/end-rollout',
    'cluster/authors',
  ]);
  expect(world.machine('cp-3').command('kube-apiserver')).toContain(flag);
});

it('after the restart of an API server, its step waits for the node and its pods', async () => {
  const { plan } = await planOn(running(), loadedOf(changed({ extraArgs: { v: '3' } })));
  const lastActions = plan.steps
    .filter(({ id }) => id.endsWith('/kube-apiserver'))
    .map(({ actions }) => actions.at(-2)?.action);
  expect(lastActions).toMatchObject(['cp-1', 'cp-2', 'cp-3'].map((node) => ({ kind: 'node-reporting', node })));
});

it(
  'before the restart of an API server, ' +
    'its step waits for the pods of control planes that an earlier run may have changed',
  async () => {
    const world = running();
    const [machine, path] = [world.machine('cp-2'), manifestPath('kube-apiserver')];
    machine.write(path, machine.text(path).replace('--authorization-mode=Node,RBAC', '--authorization-mode=RBAC'));
    const { plan } = await planOn(world, loadedOf(cluster));
    expect(plan.steps.find(({ id }) => id.endsWith('/kube-apiserver'))).toMatchObject({
      id: 'cp-2/kube-apiserver',
      actions: { 0: { action: { kind: 'node-reporting', node: 'cp-1' } } },
    });
  },
);

describe('an interrupted change of etcd, the API server and the kubelets', () => {
  const loaded = loadedOf(
    changed({ etcd: { extraArgs: { 'snapshot-count': '5000' } }, extraArgs: { v: '3' }, kubelet: { maxPods: 200 } }),
  );
  let all: readonly number[];
  let ofRestarts: readonly number[];

  beforeAll(async () => {
    const { records } = await applyOn(running(), loaded);
    all = records.map((_record, index) => index + 1);
    ofRestarts = all.filter((at) => /"cp-\d\/(?:etcd|kube-apiserver|kubelet)"/.test(JSON.stringify(records[at - 1])));
  });

  it.each(Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })))(
    'is finished by the next run if $name',
    { timeout: 1_200_000 },
    async ({ turn, ...mishap }) => {
      for (const at of pointsOf(all, ofRestarts, { sample: 2, turn })) {
        const world = running();
        await withMishap(world, loaded, { mishap, at });
        expect({ at, problems: await goOn(world, loaded) }).toEqual({ at, problems: [] });
      }
    },
  );
});
