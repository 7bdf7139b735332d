import { describe, expect, it, vi } from 'vitest';
import type { Fleet } from '../app/fleet/fleet.ts';
import { clusterStatus } from '../app/inspect/status.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import type { Cluster } from '../model/cluster.ts';
import { toHostId } from '../plan/plan.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, madeFor, never, planOn } from './deployment.ts';
import { judgeWorld } from './judge-world.ts';
import { mishaps, withMishap, type Mishap } from './mishaps.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { SimOperator } from './sim-operator.ts';
import { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { allowing } from './testing/other-workers.ts';
import { isWhole, pointsOf } from './testing/sweep-points.ts';
import { settleWorld } from './sim-controllers.ts';

vi.setConfig({ testTimeout: 1_200_000 });

const whole = clusterOf(plainEntry);
const changed = (name: string, change: object): Cluster =>
  clusterOf({
    ...plainEntry,
    nodes: plainEntry.nodes.map((node) => (node.name === name ? { ...node, ...change } : node)),
  });
const without = (...names: readonly string[]): Cluster =>
  clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => !names.includes(name)) });

async function running(): Promise<SimWorld> {
  const world = new SimWorld(whole, new VirtualClock());
  await applyOn(world, loadedOf(whole));
  return world;
}

describe.each<readonly [what: string, ...names: string[]]>([
  ['a worker', 'w-1'],
  ['the control plane on which init ran', 'cp-1'],
  ['a worker and a control plane', 'cp-2', 'w-1'],
])('%s leaves', (_what, ...names) => {
  const left = without(...names);

  it('is out of the cluster and its machine is given back, and nothing is left to do', async () => {
    const world = await running();
    const { planned, outcome } = await applyOn(world, loadedOf(left));
    expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
    const ids = planned.plan.steps.map(({ id }) => id);
    for (const name of names) {
      const of = (step: string): number => ids.indexOf(`${name}/${step}`);
      expect([of('drain') < of('reset'), of('reset') < of('forget')]).toEqual([true, true]);
      expect(world.machines.get(toHostId(name))?.paths('/etc/kubernetes')).toEqual([]);
    }
    expect(Object.keys(world.cluster?.nodes ?? {}).toSorted()).toEqual(
      left.nodes.map(({ name }) => name as string).toSorted(),
    );
    expect((await planOn(world, loadedOf(left))).plan.steps).toEqual([]);
    expect(await judgeWorld(world, left)).toEqual([]);
  });
});

it(
  'all proxies forget a control plane in one step each, ' +
    'those of control planes first, before its API server stops',
  async () => {
    const { steps } = (await planOn(await running(), loadedOf(without('cp-1')))).plan;
    const needsOf = (id: string) => steps.find((step) => step.id === id)?.needs.map(({ step }) => step);
    const proxies = ['cp-2/proxy', 'cp-3/proxy', 'w-1/proxy'];
    expect(steps.filter(({ id }) => id.endsWith('/prepare'))).toEqual([]);
    expect(proxies.map(needsOf)).toEqual([[], [], ['cp-2/proxy', 'cp-3/proxy']]);
    expect(needsOf('cp-1/drain')).toEqual(['cluster/addresses']);
    expect(needsOf('cp-1/retire')).toEqual(expect.arrayContaining(proxies));
  },
);

it(
  'all nodes forget their connections to a control plane after it has left, ' + 'unless its address serves again',
  async () => {
    const forgetting = async (wanted: Cluster, world?: SimWorld) =>
      (await planOn(world ?? (await running()), loadedOf(wanted))).plan.steps.filter(({ actions }) =>
        actions.some(({ action }) => action.kind === 'connections-forgotten'),
      );
    const ofEach = { needs: [{ step: 'cp-1/leave-etcd' }], actions: [{ action: { address: '10.0.0.11' } }] };
    expect(await forgetting(without('cp-1'))).toMatchObject(
      ['cp-2', 'cp-3', 'w-1'].map((hostId) => ({ on: { hostId }, ...ofEach })),
    );
    const interrupted = await running();
    interrupted.machine('cp-1').remove(manifestPath('kube-apiserver'));
    interrupted.cluster!.members = interrupted.cluster!.members.filter(({ name }) => name !== 'cp-1');
    expect(await forgetting(without('cp-1'), interrupted)).toMatchObject(
      ['cp-2', 'cp-3', 'w-1'].map((hostId) => ({ on: { hostId }, ...ofEach, needs: [] })),
    );
    // Without its member and its machine, only its own kubelet has reported the address.
    interrupted.machine('cp-1').cut();
    interrupted.dead = ['cp-1'];
    settleWorld(interrupted);
    expect(await forgetting(without('cp-1'), interrupted)).toEqual([]);
    const renamed = await running();
    rename(renamed, 'cp-1', 'cp-9');
    expect(await forgetting(changed('cp-1', { name: 'cp-9' }), renamed)).toEqual([]);
    expect(await forgetting(without('w-1'))).toEqual([]);
  },
);

/** A change of the file or of the machines, and the expected cluster. */
interface Operation {
  readonly wanted: Cluster;
  /** Changes by people on the machines. */
  readonly happens?: (world: SimWorld) => void;
}

const NEW_ADDRESS = { 'cp-1': '10.0.0.81', 'cp-2': '10.0.0.82', 'cp-3': '10.0.0.83' } as const;
const moved = clusterOf({
  ...plainEntry,
  nodes: plainEntry.nodes.map((node) =>
    node.name in NEW_ADDRESS ? { ...node, address: NEW_ADDRESS[node.name as keyof typeof NEW_ADDRESS] } : node,
  ),
});

/** The simulation finds the machine of a node by its name. */
function rename(world: SimWorld, from: string, name: string): void {
  world.machines.set(toHostId(name), Object.assign(world.machine(from), { name }));
  world.machines.delete(toHostId(from));
}

function reinstallAndForget(world: SimWorld): void {
  const cluster = world.cluster!;
  world.machine('cp-2').reinstall();
  cluster.nodes = Object.fromEntries(Object.entries(cluster.nodes).filter(([name]) => name !== 'cp-2'));
  world.done('node deleted', 'cp-2');
}

it('a reinstalled control plane without a Node joins only with its flag', async () => {
  const world = await running();
  reinstallAndForget(world);
  settleWorld(world);
  expect((await planOn(world, loadedOf(whole))).json.allow).toEqual(['reinstalled=cp-2']);
  const { fleet } = new SimOperator(world);
  const request = { fleet, signal: never(), onProgress: () => undefined, purpose: allowing() };
  const { refused } = await world.clock.drive(planWithArtifacts(loadedOf(whole), madeFor, request));
  expect(refused[0]).toMatchObject({ hostId: 'cp-2', allow: 'reinstalled=cp-2' });
});

const operations: Readonly<Record<string, Operation>> = {
  'a control plane leaves': { wanted: without('cp-1') },
  'a dead control plane leaves': {
    wanted: without('cp-2'),
    happens: (world) => {
      world.machine('cp-2').cut();
      world.dead = ['cp-2'];
    },
  },
  'a dead worker leaves': {
    wanted: without('w-1'),
    happens: (world) => {
      world.machine('w-1').cut();
      world.dead = ['w-1'];
    },
  },
  'a worker gets another address': {
    wanted: changed('w-1', { address: '10.0.0.91' }),
    happens: (world) => world.machine('w-1').setAddresses('10.0.0.21', '10.0.0.91'),
  },
  'a control plane gets another address, and its old one is gone': {
    wanted: changed('cp-1', { address: '10.0.0.81' }),
    happens: (world) => world.machine('cp-1').setAddresses('10.0.0.81'),
  },
  'all control planes get other addresses': {
    wanted: moved,
    happens: (world) => {
      for (const [name, address] of Object.entries(NEW_ADDRESS))
        world.machine(name).setAddresses(world.machine(name).address, address);
    },
  },
  'a worker becomes a control plane': { wanted: changed('w-1', { role: 'control-plane' }) },
  'a control plane becomes a worker': { wanted: changed('cp-3', { role: 'worker' }) },
  'a worker gets another name': {
    wanted: changed('w-1', { name: 'db-1' }),
    happens: (world) => rename(world, 'w-1', 'db-1'),
  },
  'a control plane gets another name': {
    wanted: changed('cp-3', { name: 'cp-9' }),
    happens: (world) => rename(world, 'cp-3', 'cp-9'),
  },
  'another machine takes the name of a worker that runs': {
    wanted: changed('w-1', { address: '10.0.0.91' }),
    happens: (world) => {
      world.machines.set(toHostId('former w-1'), world.machine('w-1'));
      world.machines.set(toHostId('w-1'), new SimMachine('w-1', '10.0.0.91'));
    },
  },
  'a control plane that was removed as dead is back, and in the file again': {
    wanted: whole,
    happens: (world) => {
      const { cluster } = world;
      if (cluster === undefined) return;
      cluster.members = cluster.members.filter(({ name }) => name !== 'cp-2');
      cluster.nodes = Object.fromEntries(Object.entries(cluster.nodes).filter(([name]) => name !== 'cp-2'));
      for (const what of ['member removed', 'node deleted'] as const) world.done(what, 'cp-2');
    },
  },
  'a control plane was reinstalled': { wanted: whole, happens: (world) => world.machine('cp-2').reinstall() },
  'a control plane was reinstalled, and somebody has deleted its Node': { wanted: whole, happens: reinstallAndForget },
};

async function begin({ happens }: Operation): Promise<SimWorld> {
  const world = await running();
  happens?.(world);
  settleWorld(world);
  return world;
}

/** Number of points in the quick test, which tries one kind of failure for each operation. */
const SAMPLE = 2;
const mishapsFor = (place: number): readonly Mishap[] => {
  const all = Object.values(mishaps);
  return isWhole ? all : all.slice(place % all.length, (place % all.length) + 1);
};

describe.each(Object.entries(operations).map(([name, operation], place) => ({ name, operation, place })))(
  '$name',
  ({ operation, place }) => {
    const loaded = loadedOf(operation.wanted);

    it('comes to the wanted cluster in one run', async () => {
      const world = await begin(operation);
      const { outcome } = await applyOn(world, loaded);
      expect(outcome?.failed ?? []).toEqual([]);
      expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
      expect((await planOn(world, loaded)).plan.steps.map(({ id, why }) => `${id}: ${why}`)).toEqual([]);
      expect(await judgeWorld(world, operation.wanted)).toEqual([]);
    });

    it('comes to it by the next apply, wherever the first one is broken off', async () => {
      const { records } = await applyOn(await begin(operation), loaded);
      const all = records.map((_record, index) => index + 1);
      const problems: string[] = [];
      for (const [turn, mishap] of mishapsFor(place).entries()) {
        for (const at of pointsOf(all, all, { sample: SAMPLE, turn: turn + place })) {
          const world = await begin(operation);
          await withMishap(world, loaded, { mishap, at });
          problems.push(
            ...(await goOn(world, loaded)).map(
              (problem) => `${mishap.name} at ${at}, last record ${JSON.stringify(records[at - 1])}: ${problem}`,
            ),
          );
        }
      }
      expect(problems).toEqual([]);
    });
  },
);

it('where too many control planes have lost their addresses, both addresses and the arithmetic are told', async () => {
  const world = await running();
  world.machine('cp-1').setAddresses('10.0.0.81');
  world.machine('cp-2').setAddresses('10.0.0.82');
  settleWorld(world);
  await expect(planOn(world, loadedOf(moved))).rejects.toMatchObject({
    code: 'cluster-unreachable',
    message: expect.stringMatching(
      /cp-1 from 10\.0\.0\.11 to 10\.0\.0\.81, cp-2 .*.*1 of 3 etcd members .* needs 2/,
    ) as string,
  });
});

it('a machine that cannot be reached keeps its node, with the command that removes it', async () => {
  const world = await running();
  world.machine('w-1').cut();
  await expect(planOn(world, loadedOf(without('w-1')))).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining('kubewright apply -f cluster.yaml --dead w-1') as string,
  });
});

it('with a control plane down no other one leaves, with the arithmetic', async () => {
  const world = await running();
  world.machine('cp-2').cut();
  await expect(planOn(world, loadedOf(without('cp-3')))).rejects.toMatchObject({
    code: 'refused',
    details: [
      expect.stringContaining(
        'only 1 of 2 etcd members would be healthy, and 2 are needed: cp-2 must be healthy first',
      ),
    ],
  });
});

it(
  'when a dead machine returns, no proxy leads to it, ' + 'and a worker is seen as a node that the file does not have',
  async () => {
    for (const name of ['cp-2', 'w-1']) {
      const world = await running();
      world.machine(name).cut();
      world.dead = [name];
      const left = loadedOf(without(name));
      await applyOn(world, left);
      world.machine(name).boot();
      settleWorld(world);
      const { address } = world.machine(name);
      const leading = [...world.machines.values()].filter(
        (machine) => machine.name !== name && machine.text('/etc/kubewright/api-proxy.cfg').includes(`${address}:`),
      );
      expect(leading.map((machine) => machine.name)).toEqual([]);
      expect(world.isServing(world.machine(name))).toBe(false);
      expect(name in (world.cluster?.nodes ?? {})).toBe(name === 'w-1');
    }
  },
);

it('status names a machine that is back after its node was removed as dead, and no other', async () => {
  const world = await running();
  world.machine('cp-2').cut();
  world.dead = ['cp-2'];
  const left = loadedOf(without('cp-2'));
  await applyOn(world, left);
  const namesNow = async (): Promise<readonly string[]> => {
    const { fleet } = new SimOperator(world);
    const hostsOf = (names: readonly string[]): Fleet =>
      new Map([...fleet].filter(([hostId]) => names.includes(hostId)));
    const status = await world.clock.drive(
      clusterStatus({
        cluster: left.cluster,
        fleet: hostsOf(left.cluster.nodes.map(({ name }) => name)),
        reach: (machines) => hostsOf(machines.map(({ name }) => name)),
        signal: new AbortController().signal,
      }),
    );
    return status.nodes.filter(({ inFile }) => !inFile).map(({ name, role }) => `${name} ${role}`);
  };
  expect(await namesNow()).toEqual([]);
  world.machine('cp-2').boot();
  settleWorld(world);
  expect(await namesNow()).toEqual(['cp-2 control-plane']);
});

it('a node that was drained and is in the file again takes pods again', async () => {
  const world = await running();
  const node = world.cluster!.nodes['w-1']!;
  world.cluster!.put({ ...node, annotations: { 'kubewright.dev/drained': 'true' } });
  expect((await planOn(world, loadedOf(whole))).plan.steps.map(({ id }) => id)).toEqual(['w-1/return']);
  await applyOn(world, loadedOf(whole));
  expect(world.cluster!.nodes['w-1']!.annotations).toEqual({});
});

it('plans no second cluster if the file has the old workers and only new control planes', async () => {
  const world = await running();
  for (const { name, role } of whole.nodes) if (role === 'control-plane') world.machine(name).reinstall();
  settleWorld(world);
  await expect(planOn(world, loadedOf(whole))).rejects.toMatchObject({
    code: 'refused',
    details: expect.arrayContaining([
      expect.stringContaining('node w-1: it belongs to a cluster of this name, but no control plane in the file does'),
    ]),
  });
});
