import { describe, expect, it, vi } from 'vitest';
import { PREVIEW } from '../app/consents/consents.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { Fleet } from '../app/fleet/fleet.ts';
import { clusterStatus } from '../app/inspect/status.ts';
import { planClusterReset } from '../app/reset/plan-cluster-reset.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { DRAINED_ANNOTATION, type NodeFact } from '../facts/cluster-facts.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import type { Snapshot } from '../facts/snapshot.ts';
import { reportedIn } from '../model/reported.ts';
import { toHostId } from '../plan/plan.ts';
import { planDeploy } from '../planners/deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { inputFor } from '../planners/testing/deploy-input.ts';
import { withCluster, withHost } from '../planners/testing/running.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimMachine } from './sim-machine.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

vi.setConfig({ testTimeout: 120_000 });

const whole = clusterOf(plainEntry);
const changed = (name: string, change: object) =>
  loadedOf(
    clusterOf({
      ...plainEntry,
      nodes: plainEntry.nodes.map((node) => (node.name === name ? { ...node, ...change } : node)),
    }),
  );
const without = (name: string) =>
  loadedOf(clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter((node) => node.name !== name) }));

const deployed = new SimWorld(whole, new VirtualClock());
await applyOn(deployed, loadedOf(whole));
const running = (): SimWorld => copyWorld(deployed, whole);

const stepsOf = async (...given: Parameters<typeof planOn>): Promise<readonly string[]> =>
  (await planOn(...given)).plan.steps.map(({ id }) => id);
const edit = ({ cluster }: SimWorld, name: string, change: Partial<NodeFact>): void =>
  cluster!.put({ ...cluster!.nodes[name]!, ...change });

/** Gives the name of a node to a bare machine, and returns the old one. */
function succeed(world: SimWorld, name: string, address: string): SimMachine {
  const old = world.machine(name);
  world.machines.set(toHostId(`former ${name}`), old);
  world.machines.set(toHostId(name), new SimMachine(name, address));
  settleWorld(world);
  return old;
}

describe('a node with the mark of an earlier drain', () => {
  const annotations = { [DRAINED_ANNOTATION]: 'true' };

  it('is drained again only if somebody has uncordoned it', async () => {
    const world = running();
    edit(world, 'w-1', { annotations });
    expect(await stepsOf(world, without('w-1'))).toContain('w-1/drain');
    edit(world, 'w-1', { isCordoned: true });
    expect(await stepsOf(world, without('w-1'))).not.toContain('w-1/drain');
  });

  it('has its pods released if it was uncordoned and died', async () => {
    const world = running();
    edit(world, 'w-1', { annotations });
    world.machine('w-1').cut();
    world.dead = ['w-1'];
    expect(await stepsOf(world, without('w-1'))).toContain('w-1/free');
  });

  it('has its old machine cleaned if a bare one takes its name', async () => {
    const world = running();
    edit(world, 'w-1', { annotations, isCordoned: true });
    const old = succeed(world, 'w-1', '10.0.0.91');
    await applyOn(world, changed('w-1', { address: '10.0.0.91' }));
    expect(old.paths('/etc/kubernetes')).toEqual([]);
  });
});

it('lets every step wait for the removal of a member that is down', async () => {
  const world = running();
  world.machine('cp-3').cut();
  world.dead = ['cp-3'];
  const { steps } = (await planOn(world, without('cp-3'))).plan;
  const later = steps.slice(steps.findIndex(({ id }) => id === 'cp-3/leave-etcd') + 1);
  expect(later.map(({ id }) => id)).toEqual(expect.arrayContaining(['cp-1/proxy', 'cp-3/forget']));
  expect(later.filter(({ needs }) => needs.filter(({ step }) => step === 'cp-3/leave-etcd').length !== 1)).toEqual([]);
});

it('drains a control plane whose etcd member is down while its kubelet reports', async () => {
  const world = running();
  world.deeds.push(...deployed.deeds);
  world.machine('cp-2').remove(manifestPath('etcd'));
  // Its Node stays Ready for the grace period of the node controller.
  const isReady = world.isReady.bind(world);
  world.isReady = (name) => (name === 'cp-2' ? world.machine(name).hasKubelet : isReady(name));
  const left = without('cp-2');
  const { planned, outcome } = await applyOn(world, left);
  const own = planned.plan.steps.map(({ id }) => id).filter((id) => id.startsWith('cp-2/'));
  expect(own).toEqual(['cp-2/leave-etcd', 'cp-2/drain', 'cp-2/reset', 'cp-2/free', 'cp-2/forget']);
  expect(planned.plan.steps.find(({ id }) => id === 'cp-2/drain')?.actions).toMatchObject([
    { action: { isCutOff: true } },
  ]);
  expect(outcome).toMatchObject({ exitCode: 0 });
  expect(await judgeWorld(world, left.cluster)).toEqual([]);
});

it(
  'names the old machine of a dead node that was replaced under its name, ' + 'in the plan and when it is back',
  async () => {
    const world = running();
    world.machine('cp-2').cut();
    const old = succeed(world, 'cp-2', '10.0.0.82');
    const wanted = changed('cp-2', { address: '10.0.0.82' });
    const { planned } = await applyOn(world, wanted);
    expect(world.said.join('\n')).toContain(
      'The old machine at 10.0.0.12 stays as it is: wipe it before it starts again',
    );
    expect(planned.plan.steps.find(({ id }) => id === 'cp-2/forget')?.needs).toContainEqual(
      expect.objectContaining({ step: 'cluster/departed' }),
    );
    expect(await stepsOf(world, wanted)).toEqual([]);
    old.boot();
    const { fleet } = new SimOperator(world);
    const reach = (machines: readonly { readonly name: string }[]): Fleet =>
      new Map(machines.map(({ name }) => [toHostId(name), fleet.get(toHostId(`former ${name}`))!]));
    const inFile = new Map([...fleet].filter(([hostId]) => !hostId.startsWith('former ')));
    const { nodes } = await world.clock.drive(
      clusterStatus({ cluster: wanted.cluster, fleet: inFile, reach, signal: new AbortController().signal }),
    );
    expect(nodes.filter((node) => !node.inFile)).toMatchObject([{ name: 'cp-2', address: '10.0.0.12' }]);
  },
);

describe('the old machine of a replaced node acts as that node', () => {
  const wanted = changed('w-1', { address: '10.0.0.91' });
  const signal = new AbortController().signal;

  async function replaced(): Promise<SimWorld> {
    const world = running();
    world.machine('w-1').cut();
    const old = succeed(world, 'w-1', '10.0.0.91');
    await applyOn(world, wanted);
    old.boot();
    return world;
  }

  const withOldAddress = (snapshot: Snapshot): Snapshot =>
    withCluster(snapshot, ({ nodes }) => ({
      nodes: { ...nodes, 'w-1': { ...nodes['w-1']!, internalIPs: reportedIn('address', ['10.0.0.21']) } },
    }));

  it('if that machine is off again, the node can be declared dead', async () => {
    const world = await replaced();
    for (const machine of ['w-1', 'former w-1']) world.machine(machine).cut();
    settleWorld(world);
    world.dead = ['w-1'];
    const { snapshot } = await planOn(world, without('w-1'));
    const { unsupported, removals } = planDeploy({
      ...inputFor(without('w-1').cluster, withOldAddress(snapshot)),
      dead: new Set(['w-1']),
    });
    expect({ unsupported, removals }).toMatchObject({
      unsupported: [],
      removals: [{ node: 'w-1', consent: 'dead', abandoned: '10.0.0.21' }],
    });
  });

  it.each([
    ['stays', wanted],
    ['leaves', without('w-1')],
  ])('plan names it, and cleans no machine, if the node %s', async (_what, { cluster }) => {
    const world = await replaced();
    const { snapshot } = await planOn(world, wanted);
    const { unsupported, removals } = planDeploy(inputFor(cluster, withOldAddress(snapshot)));
    expect(removals).toEqual([]);
    expect(unsupported).toMatchObject([
      { about: { node: 'w-1' }, why: expect.stringContaining('kubewright reset --node w-1=10.0.0.21') as string },
    ]);
  });

  /** `loaded` has the address from `--node`, and `unedited` is the file. */
  function reset(world: SimWorld, loaded: LoadedCluster, machine: string) {
    const { fleet } = new SimOperator(world);
    const context = {
      fleet: new Map([...fleet, [toHostId('w-1'), fleet.get(toHostId(machine))!]]),
      signal,
      onProgress: () => undefined,
      purpose: PREVIEW,
      allowed: [],
      only: ['w-1'],
    };
    return world.clock.drive(planClusterReset(loaded, context));
  }

  it.each([
    ['has', wanted],
    ['no longer has', without('w-1')],
  ])(
    'reset accepts its address, but not that of the new machine, if the file %s the node',
    async (_what, { cluster: unedited }) => {
      const world = await replaced();
      expect(
        (await reset(world, { ...loadedOf(whole), unedited }, 'former w-1')).plan.steps.map(({ id }) => id),
      ).toEqual(['w-1/reset']);
      await expect(reset(world, { ...wanted, unedited }, 'w-1')).rejects.toMatchObject({ code: 'refused' });
      await expect(reset(world, wanted, 'w-1')).rejects.toMatchObject({ code: 'refused' });
    },
  );

  it('a dead worker that nobody has replaced and that has registered again is removed, not reset', async () => {
    const world = running();
    const [left, node] = [without('w-1'), world.cluster!.nodes['w-1']!];
    world.machine('w-1').cut();
    world.dead = ['w-1'];
    await applyOn(world, left);
    world.dead = [];
    world.machine('w-1').boot();
    world.cluster!.put({ ...node, isReady: true });
    settleWorld(world);
    await expect(reset(world, { ...loadedOf(whole), unedited: left.cluster }, 'w-1')).rejects.toMatchObject({
      code: 'refused',
    });
    expect(await stepsOf(world, left)).toEqual(expect.arrayContaining(['w-1/drain', 'w-1/reset', 'w-1/forget']));
  });
});

it('starts every kubelet with the name of its node, whatever the host name is', () => {
  for (const { name } of whole.nodes)
    expect(deployed.machine(name).text('/etc/systemd/system/kubelet.service.d/10-kubeadm.conf')).toContain(
      ` --hostname-override=${name} `,
    );
});

it.each([
  ['', false],
  [', also if an earlier run removed the manifests in vain', true],
])('does not wait for the silent kubelet of a control plane whose etcd member is healthy%s', async (_when, isBegun) => {
  const left = without('cp-2');
  const { snapshot } = await planOn(running(), left);
  const seen = isBegun
    ? withHost(snapshot, 'cp-2', ({ files }) => ({
        files: { ...files, [manifestPath('kube-apiserver')]: { type: 'absent' } },
      }))
    : snapshot;
  const silent = withCluster(seen, ({ nodes }) => ({
    nodes: { ...nodes, 'cp-2': { ...nodes['cp-2']!, isReady: false, isSilent: true } },
  }));
  const actions = planDeploy(inputFor(left.cluster, silent)).plan.steps.flatMap((step) =>
    step.actions.map(({ action }) => action),
  );
  expect(actions).toContainEqual({ kind: 'node-out-of-service', node: 'cp-2' });
  expect(actions).toContainEqual({ kind: 'node-drained', node: 'cp-2', isCutOff: true });
  expect(actions).toContainEqual({ kind: 'control-plane-retired', node: 'cp-2', isSilent: true });
});

it('says how to remove a node that needs its own SSH settings', async () => {
  const world = running();
  world.machine('w-1').cut();
  await expect(planOn(world, without('w-1'))).rejects.toMatchObject({
    hint: expect.stringMatching(/own SSH settings.*kubewright node remove/) as string,
  });
});

describe('the plan', () => {
  const saidFor = async (world: SimWorld, loaded: Parameters<typeof planOn>[1]): Promise<string> => (
    await planOn(world, loaded),
    world.said.join('\n')
  );

  it('warns about kubeconfigs only if an address loses its API server', async () => {
    const warning =
      'kubeconfigs with the address 10.0.0.11 of cp-1 stop working. ' +
      'Get a new one afterwards with kubewright kubeconfig';
    expect(await saidFor(running(), without('cp-1'))).toContain(warning);
    expect(await saidFor(running(), changed('cp-1', { role: 'worker' }))).toContain(warning);
    const moving = running();
    moving.machine('cp-1').setAddresses('10.0.0.11', '10.0.0.81');
    expect(await saidFor(moving, changed('cp-1', { address: '10.0.0.81' }))).toContain(warning);
    expect(await saidFor(running(), without('w-1'))).not.toContain('kubeconfigs');
  });

  it('names the labels and taints that a renamed node gets back', async () => {
    const world = running();
    const taints = ['gpu', 'node.kubernetes.io/unschedulable'].map((key) => ({ key, value: '', effect: 'NoSchedule' }));
    edit(world, 'w-1', { labels: { 'kubernetes.io/hostname': 'w-1', disk: 'fast', rack: 'a' }, taints });
    world.machines.set(toHostId('db-1'), world.machine('w-1'));
    const { plan } = await planOn(world, changed('w-1', { name: 'db-1', labels: { rack: 'a' } }));
    expect(plan.steps.map(({ why }) => why)).toContain(
      'still to do: give db-1 back: label disk=fast, taint gpu:NoSchedule',
    );
  });
});

it('the plan of a removal names the finalizers of that Node only', async () => {
  const world = running();
  edit(world, 'cp-3', { finalizers: ['example.com/storage', '\u001B[2J'] });
  const titleOf = async (node: string) =>
    (await planOn(world, without(node))).plan.steps.find(({ id }) => id === `${node}/forget`)?.title;
  expect(await titleOf('cp-2')).toBe('delete the Node object of cp-2');
  expect(await titleOf('cp-3')).toBe('delete the Node object of cp-3, and wait for the finalizer example.com/storage');
  expect(world.said.filter((line) => line.includes('finalizer'))).toEqual([
    expect.stringContaining('the Node cp-3 has the finalizer example.com/storage'),
  ]);
});
