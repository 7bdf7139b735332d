import { beforeAll, describe, expect, it } from 'vitest';
import type { NodeChoice } from './choose-nodes.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { REBOOT_WANTED } from '../../../facts/machine/reboot-state.ts';
import { PLAIN_RESOLVER, RESOLVED_RESOLVER } from '../../../facts/probes/resolver.ts';
import { DNS_CACHE_AGENT } from '../../../sim/sim-agents.ts';
import { NodeScoped } from '../../../model/scope.ts';
import { planReboots } from '../plan/plan-reboots.ts';
import { paintFor } from '../../../render/paint.ts';
import { renderSummary } from '../../../render/summary.ts';
import { loadCluster } from '../../../spec/load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../../../spec/testing/cluster-texts.ts';
import { applyOn, loadedOf, planOn, type AttemptEnd, type Command, type Hooks } from '../../../sim/deployment.ts';
import { cordonsOn, rebootsOn } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { MIRROR } from '../testing/reboot-effects.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { holding } from '../../../sim/testing/small-file.ts';

const NODES = ['cp-1', 'cp-2', 'cp-3', 'w-1', 'w-2'];
const text = clusterText({
  spec: 'pools: { fast: { role: worker } }',
  nodes: [
    ...[1, 2, 3].map((number) => controlPlane(number)),
    '{ name: w-1, address: 10.0.0.21, role: worker }',
    '{ name: w-2, address: 10.0.0.22, pool: fast }',
  ],
});
const result = loadCluster(text, 'cluster.yaml', loadOptions);
if (!result.ok) throw new Error(JSON.stringify(result.problems));
const loaded = loadedOf(result.cluster);

const ALL: NodeChoice = { names: [], pools: [], isAll: true };
const named = (...names: readonly string[]): NodeChoice => ({ names, pools: [], isAll: false });
const rebootAll = rebootsOn({ choice: ALL, reboots: 'always', updates: false });
const osUpdate = rebootsOn({ choice: ALL, reboots: 'needed', updates: true });

let deployed: SimWorld;
beforeAll(async () => {
  deployed = new SimWorld(loaded.cluster, new VirtualClock());
  await applyOn(deployed, loaded);
});

/** A running cluster. The mirror of each node offers these packages. */
function running(offered = ''): SimWorld {
  const world = copyWorld(deployed, loaded.cluster);
  for (const machine of world.machines.values()) machine.write(MIRROR, offered);
  return world;
}

const rebootsIn = ({ deeds }: SimWorld): readonly string[] =>
  deeds.flatMap(({ what, node }) => (what === 'reboot' ? [node] : []));
const cordonedIn = ({ cluster }: SimWorld): readonly string[] =>
  NODES.filter((name) => cluster?.nodes[name]?.isCordoned === true);
const failuresOf = ({ outcome }: AttemptEnd): readonly string[] | undefined =>
  outcome?.failed.map(({ step, error }) => `${step}: ${error.message}`);

/** Kills the run when this step has ended or waits. */
const killedAt = (step: string, type: string): Hooks => ({
  onRecord: ({ records, operator }) => {
    const last = records.at(-1);
    if (last?.type === type && 'step' in last && last.step === step) operator.kill();
  },
});

async function expectWhole(world: SimWorld, end: AttemptEnd): Promise<void> {
  expect(failuresOf(end)).toEqual([]);
  expect({ violations: world.violations, cordoned: cordonedIn(world) }).toEqual({ violations: [], cordoned: [] });
  expect(JSON.stringify(world.cluster?.nodes)).not.toMatch(/kubewright.dev\/(reboot|drained)/);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
}

describe.each<readonly [string, Command]>([
  ['node reboot --all', rebootAll],
  ['os update', osUpdate],
])('%s', (_name, command) => {
  const offering = (): SimWorld => running('libc6 2');

  it('reboots each node once, the control planes first', async () => {
    const world = offering();
    await expectWhole(world, await command(world, loaded));
    expect(rebootsIn(world)).toEqual(NODES);
  });

  it.each([
    ['cp-2/reboot', 'step.finished', 0],
    ['cp-2/reboot', 'step.finished', 10_000],
    ['w-1/reboot', 'step.started', 0],
    ['w-1/prove-return', 'step.started', 0],
  ])('continues after a kill at %s, %s, %d ms later', async (step, type, pauseMs) => {
    const world = offering();
    expect((await command(world, loaded, killedAt(step, type))).outcome).toBeUndefined();
    await world.clock.drive(world.clock.sleep(pauseMs, new AbortController().signal));
    expect(world.machine('cp-2').isUp).toBe(pauseMs === 0);
    await expectWhole(world, await command(world, loaded));
    expect(rebootsIn(world)).toEqual(NODES);
  });

  it('waits for a control plane that still shuts down, also if another one is named', async () => {
    const world = offering();
    await command(world, loaded, killedAt('cp-2/reboot', 'step.finished'));
    world.dead = ['cp-2'];
    await expect(
      rebootsOn({ choice: named('cp-3'), reboots: 'always', updates: false })(world, loaded),
    ).rejects.toMatchObject({ code: 'host-unreachable' });
    expect(rebootsIn(world)).not.toContain('cp-3');
  });

  it('stops at a node that does not return, with its name, until it is back', async () => {
    const world = offering();
    world.dead = ['cp-2'];
    expect(failuresOf(await command(world, loaded))).toEqual([
      expect.stringMatching(/^cp-2\/await-return: cp-2 has not come back from its reboot/),
    ]);
    await expect(command(world, loaded)).rejects.toMatchObject({
      code: 'host-unreachable',
      message: expect.stringContaining('cp-2 has not come back'),
    });
    await expect(
      rebootsOn({ choice: named('cp-3'), reboots: 'always', updates: false })(world, loaded),
    ).rejects.toMatchObject({ code: 'refused' });
    expect(rebootsIn(world)).toEqual(['cp-1', 'cp-2']);
    world.dead = [];
    world.machine('cp-2').boot();
    await expectWhole(world, await command(world, loaded));
    expect(rebootsIn(world)).toEqual(NODES);
  });
});

it.each([
  [2, 'cp-2 does not work again after its reboot (waited 2 min)'],
  [20, 'cp-2 does not work again after its reboot (waited 20 min)'],
])('waits %d minutes in all for a node whose machine is back, but not its kubelet', async (minutes, message) => {
  const world = running();
  world.machine('cp-2').enable('containerd.service', false);
  const times = new Map<string, number>();
  const onRecord: Hooks['onRecord'] = ({ records }) => {
    const last = records.at(-1);
    if (last !== undefined && 'step' in last) times.set(`${last.step} ${last.type}`, world.clock.now());
  };
  const request = { choice: named('cp-2'), reboots: 'always', updates: false, deadlineMs: minutes * 60_000 } as const;
  const end = await rebootsOn(request)(world, loaded, { onRecord });
  expect(failuresOf(end)).toEqual([`cp-2/await-return: ${message}`]);
  expect(times.get('cp-2/await-return step.failed')! - times.get('cp-2/reboot step.finished')!).toBe(minutes * 60_000);
  expect(cordonedIn(world)).toEqual(['cp-2']);
});

it('reboots after an update only where the system asks for it', async () => {
  const world = running();
  world.machine('cp-1').write(MIRROR, 'curl 2');
  world.machine('w-1').write(MIRROR, 'curl 2\ndriver 2 asks');
  world.machine('w-2').write(REBOOT_WANTED, 'libc6\n');
  await expectWhole(world, await osUpdate(world, loaded));
  expect(rebootsIn(world)).toEqual(['w-1', 'w-2']);
  expect(world.machine('cp-1').facts.packages['curl']).toBe('2');
  expect((await osUpdate(world, loaded)).planned.plan.steps).toEqual([]);
});

it('ends with a wait for the replicas of add-ons that a drain has moved', async () => {
  const [world, name] = [running(), 'kube-system/Deployment/coredns'];
  world.cluster!.workloads = {
    ...world.cluster!.workloads,
    [name]: { ...world.cluster!.workloads[name]!, podNodes: ['cp-1', 'w-1'] },
  };
  const end = await rebootsOn({ choice: named('w-1'), reboots: 'always', updates: false })(world, loaded);
  await expectWhole(world, end);
  expect(end.planned.plan.steps.at(-1)).toMatchObject({
    id: 'cluster/addons-back',
    actions: [{ action: { kind: 'rolled-out', workload: name } }],
  });
});

it.each([
  ['w-1/prove-return', 'step.started'],
  ['w-1/return-after-reboot', 'step.finished'],
])('waits for the replicas of add-ons also after a kill at %s', async (step, type) => {
  const [world, name] = [running(), 'kube-system/Deployment/coredns'];
  const reboot = rebootsOn({ choice: named('w-1'), reboots: 'always', updates: false });
  await reboot(world, loaded, killedAt(step, type));
  const { snapshot } = await planOn(world, loaded);
  if (snapshot.cluster.state !== 'known') throw new Error(snapshot.cluster.why);
  const { value } = snapshot.cluster;
  const waitsWith = (podNodes: readonly string[]): boolean => {
    const workloads = {
      ...value.workloads,
      [name]: { ...value.workloads[name]!, desired: 2, ready: 1, isRolledOut: false, podNodes },
    };
    const seen = { ...snapshot, cluster: { state: 'known', value: { ...value, workloads } } } as const;
    const { plan } = planReboots({
      ...loaded,
      snapshot: seen,
      chosen: new Set(['w-1']),
      reboots: 'always',
      deadlineMs: 1000,
      nowMs: 0,
    });
    return plan.steps.at(-1)?.id === 'cluster/addons-back';
  };
  // The last one is broken for another reason.
  expect([['cp-1'], ['cp-1', 'w-1'], ['cp-1', 'w-2']].map(waitsWith)).toEqual([true, true, false]);
});

it('warns of a static memory policy on the nodes that reboot (kubernetes#131253)', async () => {
  const nodes = loaded.cluster.nodes.map((node) =>
    node.role === 'worker'
      ? { ...node, kubeletConfig: new NodeScoped(node.name, { memoryManagerPolicy: 'Static' }) }
      : node,
  );
  const { planned } = await rebootsOn({ choice: named('cp-1', 'w-1'), reboots: 'always', updates: false })(
    running(),
    loadedOf({ ...loaded.cluster, nodes }),
  );
  expect(planned).toHaveProperty('notes', [
    expect.stringContaining('etcd may restart'),
    expect.stringMatching(/^warning: memoryManagerPolicy is Static on w-1\. .*memory_manager_state/),
  ]);
});

it.each([PLAIN_RESOLVER, RESOLVED_RESOLVER, '/run/resolvconf/resolv.conf', '/run/NetworkManager/resolv.conf'])(
  'warns of the DNS loop that a reboot closes, through %s',
  async (path) => {
    const world = running();
    const { workloads } = world.cluster!;
    const cache = { ...workloads['kube-system/DaemonSet/kube-proxy']!, agent: DNS_CACHE_AGENT };
    world.cluster!.workloads = { ...workloads, 'kube-system/DaemonSet/nodelocaldns': cache };
    world.cluster!.plugin = { cacheUsesResolver: true };
    for (const name of ['cp-1', 'w-1']) world.machine(name).write(path, 'nameserver 169.254.25.10\n');
    const { planned } = await rebootsOn({ choice: named('w-1', 'w-2'), reboots: 'always', updates: false })(
      world,
      loaded,
    );
    expect(planned).toHaveProperty('notes', [
      expect.stringMatching(/^warning: on w-1, queries can loop.*nodelocaldns/),
    ]);
  },
);

it('plan names the node that an interrupted reboot has left drained', async () => {
  const world = running();
  await rebootsOn({ choice: named('w-1'), reboots: 'always', updates: false })(
    world,
    loaded,
    killedAt('w-1/drain-for-reboot', 'step.finished'),
  );
  expect(renderSummary((await planOn(world, loaded)).json, { paint: paintFor(false), members: NODES })).toContain(
    'uncordon w-1, which an earlier run drained',
  );
});

it('leaves reboots for later, and then does only those that are needed', async () => {
  const world = running();
  world.machine('w-2').write(MIRROR, 'linux-image-amd64 2');
  await expectWhole(world, await rebootsOn({ choice: ALL, reboots: 'never', updates: true })(world, loaded));
  expect(rebootsIn(world)).toEqual([]);
  await expectWhole(world, await rebootsOn({ choice: ALL, reboots: 'needed', updates: false })(world, loaded));
  expect(rebootsIn(world)).toEqual(['w-2']);
});

it('goes no further while the package manager of a drained node is broken', async () => {
  const world = running('curl 2');
  await osUpdate(world, loaded, killedAt('cp-1/update-os', 'step.started'));
  world.machine('cp-1').write(MIRROR, '--broken 2');
  await expect(osUpdate(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining('cp-1 got this change'),
  });
});

describe('with conditions, after a run that has left w-1 drained', () => {
  const conditions = {
    all: [{ resource: 'volumes.longhorn.io', for: 'jsonpath={.status.robustness}=healthy' }],
    timeoutSeconds: 60,
  };
  const careful = loadedOf({
    ...loaded.cluster,
    wide: { ...loaded.cluster.wide, conditions },
    rollout: [{ maxUnavailable: 2, workers: ['w-1', 'w-2'] }],
  });

  /** The volume does not recover, so no further node may go down. */
  async function interrupted(): Promise<SimWorld> {
    const world = running('libc6 2');
    await rebootsOn({ choice: named('w-1'), reboots: 'needed', updates: true })(
      world,
      loaded,
      killedAt('w-1/prove-return', 'step.started'),
    );
    world.conditions = () => '0\tlonghorn-system/pvc-1\tdegraded\t\n0\tok\n';
    return world;
  }

  it.each([
    ['cp-1', ALL],
    ['w-2', named('w-1', 'w-2')],
  ])('os update uncordons it first, and waits for them before %s', async (next, choice) => {
    const world = await interrupted();
    const end = await rebootsOn({ choice, reboots: 'needed', updates: true })(world, careful);
    expect([rebootsIn(world), cordonedIn(world)]).toEqual([['w-1'], []]);
    expect(failuresOf(end)).toEqual([expect.stringContaining(`${next}/conditions-for-os-update`)]);
  });

  it('node drain does not wait for them before that node', async () => {
    const world = await interrupted();
    expect(failuresOf(await cordonsOn({ choice: named('w-1'), want: 'drained' })(world, careful))).toEqual([]);
  });
});

it('does not wait for a silent kubelet to confirm the end of its pods before a reboot', async () => {
  const { planned } = await rebootAll(running(), loaded);
  const { cluster } = planned.snapshot;
  if (cluster.state !== 'known') throw new Error(cluster.why);
  const nodes = {
    ...cluster.value.nodes,
    'w-1': { ...cluster.value.nodes['w-1']!, isReady: false, isSilent: true as const },
  };
  const snapshot = { ...planned.snapshot, cluster: { ...cluster, value: { ...cluster.value, nodes } } };
  const { plan } = planReboots({
    ...loaded,
    snapshot,
    chosen: new Set(NODES),
    reboots: 'always',
    deadlineMs: 1000,
    nowMs: 0,
  });
  const actions = plan.steps.flatMap((step) => step.actions.map(({ action }) => action));
  expect(
    actions.flatMap((action) => (action.kind === 'node-drained' && action.isCutOff === true ? [action.node] : [])),
  ).toEqual(['w-1']);
});

it('leaves out a worker that was down before, and says so in its exit code', async () => {
  const world = running();
  world.machine('w-1').cut();
  const { outcome, planned } = await rebootsOn({ choice: named('w-1', 'w-2'), reboots: 'always', updates: false })(
    world,
    loaded,
  );
  expect([outcome?.exitCode, planned.refused.map(({ id }) => id), rebootsIn(world)]).toEqual([
    4,
    ['w-1/reboot'],
    ['w-2'],
  ]);
});

it('keeps drained nodes cordoned through apply and a reboot, until they are uncordoned', async () => {
  const world = running();
  expect(
    failuresOf(
      await cordonsOn({ choice: { names: ['w-1'], pools: ['fast'], isAll: false }, want: 'drained' })(world, loaded),
    ),
  ).toEqual([]);
  await applyOn(world, loaded);
  await rebootsOn({ choice: named('w-1'), reboots: 'always', updates: false })(world, loaded);
  expect(cordonedIn(world)).toEqual(['w-1', 'w-2']);
  await expectWhole(world, await cordonsOn({ choice: ALL, want: 'uncordoned' })(world, loaded));
});

it('drains and uncordons all nodes that have joined, and rejects the name of another one', async () => {
  const world = running();
  const { 'w-2': _absent, ...joined } = world.cluster!.nodes;
  world.cluster!.nodes = joined;
  expect(failuresOf(await cordonsOn({ choice: ALL, want: 'drained' })(world, loaded))).toEqual([]);
  expect(cordonedIn(world)).toEqual(NODES.slice(0, -1));
  expect(world.said).toContain('skipping w-2, which the cluster does not have');
  expect(failuresOf(await cordonsOn({ choice: ALL, want: 'uncordoned' })(world, loaded))).toEqual([]);
  expect(cordonedIn(world)).toEqual([]);
  for (const choice of [named('w-1', 'w-2'), { ...named(), pools: ['fast'] }])
    await expect(cordonsOn({ choice, want: 'drained' })(world, loaded)).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('has no node w-2'),
    });
});

it.each<readonly [NodeChoice, string]>([
  [named(), 'names no node'],
  [{ ...named('w-1'), isAll: true }, 'also names some'],
  [named('w1'), 'no node "w1"'],
  [{ ...named(), pools: ['slow'] }, 'no node in the pool "slow"'],
])('rejects the choice %j', (choice, message) =>
  expect(cordonsOn({ choice, want: 'drained' })(running(), loaded)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(message),
  }),
);

describe('a worker on hold', () => {
  const held = holding(loaded, 'w-2');
  const pool: NodeChoice = { names: [], pools: ['fast'], isAll: false };

  it.each([
    [ALL, ['cp-1', 'cp-2', 'cp-3', 'w-1']],
    [pool, []],
    [named('w-2'), ['w-2']],
  ])('reboots only by its name: %j', async (choice, rebooted) => {
    const world = running();
    const { outcome } = await rebootsOn({ choice, reboots: 'always', updates: false })(world, held);
    expect([outcome?.exitCode, rebootsIn(world).toSorted()]).toEqual([0, rebooted]);
  });

  it('is drained only by its name', async () => {
    const world = running();
    await cordonsOn({ choice: pool, want: 'drained' })(world, held);
    expect([cordonedIn(world), world.said]).toEqual([[], expect.arrayContaining(['skipping w-2 on hold'])]);
    await cordonsOn({ choice: named('w-2'), want: 'drained' })(world, held);
    expect(cordonedIn(world)).toEqual(['w-2']);
  });

  it('gets no os update', async () => {
    const update = rebootsOn({ choice: named('w-2'), reboots: 'needed', updates: true });
    await expect(update(running(), held)).rejects.toThrow('w-2 is on hold');
  });
});
