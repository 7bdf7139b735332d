import { describe, expect, it, vi } from 'vitest';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { AppError } from '../errors/app-error.ts';
import { foreignObjects } from '../model/foreign.ts';
import { toHostId } from '../plan/plan.ts';
import { clusterOf, plainEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { INIT_MARK } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { withoutSteps } from './testing/defects.ts';
import { goOn } from './testing/go-on.ts';
import { isWhole } from './testing/sweep-points.ts';

vi.setConfig({ testTimeout: 3_600_000 });

const WRITTEN = 'default/written-before';
const OF_FOUNDING = /\/(keys|proxy|keys-and-data|init|prove)$/;
const SEED = process.env['KUBEWRIGHT_TEST_SEED'] ?? '1';

/** All moments, or some that the seed draws for this sweep. */
function drawn(all: readonly number[], sweep: string, count: number): readonly number[] {
  const lot = (at: number): string => sha256(`${SEED} ${sweep} ${at}`);
  return isWhole ? all : all.toSorted((a, b) => (lot(a) < lot(b) ? -1 : 1)).slice(0, count);
}

const controlPlane = (number: number): NodeEntry => ({
  ...plainEntry.nodes[0]!,
  name: `cp-${number}`,
  address: `10.0.0.1${number}`,
});
const fileWith = (nodes: readonly NodeEntry[]): LoadedCluster => loadedOf(clusterOf({ ...plainEntry, nodes }));

/** What a later run can tell apart. */
function stateOf({ machines, cluster }: SimWorld): string {
  const ofMachines = [...machines.values()].map((machine) => [
    machine.jobs.at(-1)?.request.stepId,
    machine.has(INIT_MARK) && machine.text(INIT_MARK).split('\n')[0],
    machine.etcdMemberId !== undefined,
    machine.hasKubelet,
    cluster?.nodes[machine.name]?.isControlPlane,
  ]);
  return JSON.stringify([ofMachines, Object.keys(cluster?.configMaps ?? {})]);
}

/** Runs `apply`, and ends the workstation or a machine at a moment. Returns whether a user could write before. */
async function interrupt(world: SimWorld, loaded: LoadedCluster, at: number, victim?: string): Promise<boolean> {
  let [kill, isWritten, hasCome] = [(): void => undefined, false, false];
  world.onMoment = (_machine, moment) => {
    if (moment !== at) return;
    hasCome = true;
    if (world.cluster !== undefined && world.servers().length > 0) {
      world.cluster.configMaps = { ...world.cluster.configMaps, ...foreignObjects({ [WRITTEN]: { a: 'b' } }) };
      isWritten = true;
    }
    if (victim === undefined) kill();
    else world.machine(victim).cut();
  };
  await applyOn(world, loaded, { onRecord: ({ operator }) => void (kill = () => operator.kill()) });
  world.onMoment = () => undefined;
  expect(hasCome, `moment ${at}`).toBe(true);
  return isWritten;
}

/** The machine is gone for good. The user passes `--dead` only if kubewright asks for it. */
async function leave(world: SimWorld, nodes: readonly NodeEntry[], name: string): Promise<LoadedCluster> {
  const rest = nodes.filter((node) => node.name !== name);
  const other = controlPlane(9);
  const loaded = fileWith(rest.some(({ role }) => role === 'control-plane') ? rest : [other, ...rest]);
  if (loaded.cluster.nodes.some((node) => node.name === other.name))
    world.machines.set(toHostId(other.name), new SimMachine(other.name, other.address));
  world.machines.delete(toHostId(name));
  powerUp(world);
  if (world.cluster === undefined) world.deeds.length = 0;
  await applyOn(world, loaded).catch((error: unknown) => {
    if (!(error instanceof AppError) || !error.hint?.includes(`--dead ${name}`)) throw error;
    world.dead = [name];
  });
  return loaded;
}

describe.each([1, 3, 5])('a founding with %i control planes', async (count) => {
  const founders = Array.from({ length: count }, (_, index) => controlPlane(index + 1));
  const nodes = [...founders, ...plainEntry.nodes.filter(({ role }) => role === 'worker')];
  const loaded = fileWith(nodes);
  // The crash sweep interrupts the preparation of machines.
  const prepared = new SimWorld(loaded.cluster, new VirtualClock());
  await applyOn(prepared, loaded, { change: withoutSteps(/^(?!.*\/(prepare|images)$)/) });
  const newWorld = (): SimWorld => copyWorld(prepared, loaded.cluster);

  const whole = newWorld();
  const moments = new Map<string, number>();
  whole.onMoment = ({ name, jobs }, moment) => {
    const isFounding = name.startsWith('cp-') && OF_FOUNDING.test(jobs.at(-1)?.request.stepId ?? '');
    if (isFounding && !moments.has(stateOf(whole))) moments.set(stateOf(whole), moment);
  };
  const { planned } = await applyOn(whole, loaded);
  whole.onMoment = () => undefined;
  const all = [...moments.values()];

  async function sweep(victim: string | undefined, doesLeave = false): Promise<readonly string[]> {
    const problems: string[] = [];
    for (const at of drawn(all, `${victim} ${doesLeave}`, count === 5 ? 1 : 2)) {
      const world = newWorld();
      const isWritten = await interrupt(world, loaded, at, victim);
      if (!doesLeave) powerUp(world);
      const found = await goOn(world, doesLeave ? await leave(world, nodes, victim!) : loaded);
      const hadOnlyCopy = doesLeave && count === 1 && victim === 'cp-1';
      const isLost = isWritten && !hadOnlyCopy && !(WRITTEN in (world.cluster?.configMaps ?? {}));
      const wiped = world.deeds
        .filter(({ what }) => isWritten && what === 'reset')
        .map(({ node }) => `${node} is wiped`);
      problems.push(
        ...[...found, ...wiped, ...(isLost ? ['the ConfigMap is lost'] : [])].map((each) => `${at}: ${each}`),
      );
    }
    return problems;
  }

  it('starts all of them together, and none joins', async () => {
    const inits = planned.plan.steps.filter(({ id }) => id.endsWith('/init'));
    const ready = founders.map(({ name }) => ({ step: `${name}/keys-and-data`, when: 'succeeded' }));
    expect(inits.map(({ needs }) => needs)).toEqual(founders.map(() => ready));
    expect(whole.deeds.filter(({ what }) => what === 'join')).toEqual([{ what: 'join', node: 'w-1' }]);
    expect((await planOn(whole, loaded)).plan.steps).toEqual([]);
  });

  it('ends in one cluster though the workstation is killed', async () => {
    expect(await sweep(undefined)).toEqual([]);
  });

  const names = nodes.map(({ name }) => name);

  it.each(names)('ends in one cluster though %s loses its power', async (name) => {
    expect(await sweep(name)).toEqual([]);
  });

  it.each(names)('ends in one cluster though %s loses its power, and leaves the file', async (name) => {
    expect(await sweep(name, true)).toEqual([]);
  });
});
