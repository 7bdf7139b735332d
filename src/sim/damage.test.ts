import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { CONTAINERD_UNIT } from '../planners/files/runtime.ts';
import { API_PROXY_UNIT } from '../planners/files/api-proxy.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimWorld } from './sim-world.ts';

vi.setConfig({ testTimeout: 120_000 });

const whole = clusterOf({
  ...plainEntry,
  nodes: plainEntry.nodes.map((node) =>
    node.name === 'w-1' ? { ...node, labels: { disk: 'fast' }, taints: ['dedicated=storage:NoSchedule'] } : node,
  ),
});
const deployed = new SimWorld(whole, new VirtualClock());
await applyOn(deployed, loadedOf(whole));

const without = <T>(all: Readonly<Record<string, T>>, ...names: readonly string[]): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name)));

type Damage = (world: SimWorld) => void;

const workloadGone =
  (name: string): Damage =>
  ({ cluster }) => {
    if (cluster !== undefined) cluster.workloads = without(cluster.workloads, name);
  };
const configMapGone =
  (name: string): Damage =>
  ({ cluster }) => {
    if (cluster !== undefined) cluster.configMaps = without(cluster.configMaps, name);
  };
const serviceGone: Damage = ({ cluster }) => {
  if (cluster !== undefined) cluster.services = [];
};
const nodeGone =
  (...names: readonly string[]): Damage =>
  ({ cluster }) => {
    if (cluster !== undefined) cluster.nodes = without(cluster.nodes, ...names);
  };
const unmarked =
  (name: string): Damage =>
  ({ cluster }) => {
    const node = cluster?.nodes[name];
    if (node !== undefined) cluster?.put({ ...node, isControlPlane: false });
  };
const manifestGone =
  (node: string, ...components: readonly Parameters<typeof manifestPath>[0][]): Damage =>
  (world) =>
    world.machine(node).remove(...components.map(manifestPath));
const stopped =
  (node: string, unit: string): Damage =>
  (world) => {
    world.machine(node).stop(unit);
    world.machine(node).enable(unit, false);
  };
const both =
  (...all: readonly Damage[]): Damage =>
  (world) =>
    all.forEach((damage) => damage(world));

/** Things that somebody deleted or stopped in a running cluster, and the steps that repair them. */
it.each<readonly [what: string, damage: Damage, steps: readonly string[]]>([
  ['the Deployment of CoreDNS', workloadGone('kube-system/Deployment/coredns'), ['cluster/dns']],
  ['the configuration of CoreDNS', configMapGone('kube-system/coredns'), ['cluster/dns']],
  ['the Service of CoreDNS', serviceGone, ['cluster/dns']],
  ['the DaemonSet of kube-proxy', workloadGone('kube-system/DaemonSet/kube-proxy'), ['cluster/kube-proxy']],
  ['the Node object of a worker', nodeGone('w-1'), ['w-1/register', 'w-1/settings']],
  ['the Node object of a control plane', nodeGone('cp-2'), ['cp-2/register', 'cp-2/mark']],
  ['two Node objects', nodeGone('cp-1', 'w-1'), ['cp-1/register', 'cp-1/mark', 'w-1/register', 'w-1/settings']],
  ['the label of a control plane', unmarked('cp-2'), ['cp-2/mark']],
  ['the manifest of the scheduler', manifestGone('cp-3', 'kube-scheduler'), ['cp-3/manifests']],
  ['the manifest of etcd', manifestGone('cp-3', 'etcd'), ['cp-3/manifests']],
  [
    'two manifests and the Node object',
    both(manifestGone('cp-1', 'kube-apiserver', 'kube-controller-manager'), nodeGone('cp-1')),
    ['cp-1/manifests', 'cp-1/register', 'cp-1/mark'],
  ],
  ['the kubelet', stopped('w-1', KUBELET_UNIT), ['w-1/kubelet']],
  ['containerd', stopped('w-1', CONTAINERD_UNIT), ['w-1/prepare']],
  ['the API proxy', stopped('cp-2', API_PROXY_UNIT), ['cp-2/proxy']],
])('%s is there again after one apply', async (_what, damage, expected) => {
  const world = copyWorld(deployed, whole);
  world.deeds.push(...deployed.deeds);
  damage(world);
  const { planned, outcome } = await applyOn(world, loadedOf(whole));
  expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
  expect(planned.refused).toEqual([]);
  const steps = planned.plan.steps.map(({ id }) => id);
  expect(expected.filter((step) => !steps.includes(step))).toEqual([]);
  expect(steps.filter((step) => /\/(join|clean|forget|forget-join|init|reset)$/.test(step))).toEqual([]);
  expect(await judgeWorld(world, whole)).toEqual([]);
  expect((await planOn(world, loadedOf(whole))).plan.steps.map(({ id }) => id)).toEqual([]);
});

it('no missing manifest is written for a new version, with which etcd would skip its safe patch', async () => {
  const world = copyWorld(deployed, whole);
  manifestGone('cp-3', 'etcd')(world);
  const { plan, refused } = await planOn(world, loadedOf(clusterOf({ ...plainEntry, version: '1.37.2' })));
  expect(plan.steps.map(({ id }) => id)).not.toContain('cp-3/manifests');
  expect(refused.find(({ id }) => id === 'cp-3/manifests')?.why).toContain('with the old version first');
});

it('no step waits for a node whose own step has failed', async () => {
  const world = copyWorld(deployed, whole);
  both(stopped('w-1', API_PROXY_UNIT), workloadGone('kube-system/Deployment/coredns'))(world);
  const { plan } = await planOn(world, loadedOf(whole));
  const ready = plan.steps.find(({ id }) => id === 'cluster/ready');
  expect(ready?.needs).toContainEqual({ step: 'w-1/proxy', when: 'succeeded' });
});

it('the wait for the certificate of a kubelet needs the repairs of its node', async () => {
  const world = copyWorld(deployed, whole);
  stopped('w-1', API_PROXY_UNIT)(world);
  world.machine('w-1').remove('/var/lib/kubelet/pki/kubelet-server-current.pem');
  const { plan } = await planOn(world, loadedOf(whole));
  const wait = plan.steps.find(({ id }) => id === 'w-1/certificate');
  expect(wait?.needs).toContainEqual({ step: 'w-1/proxy', when: 'succeeded' });
});
