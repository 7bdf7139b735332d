import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { foreignObjects } from '../../../model/foreign.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from '../../../sim/deployment.ts';
import { recoverOn } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { judgeWorld } from '../../../sim/judge-world.ts';
import { cutWithin, mishaps, powerUp, withMishap } from '../../../sim/mishaps.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { goOn } from '../../../sim/testing/go-on.ts';
import { pointsOf } from '../../../sim/testing/sweep-points.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const SAMPLE = 4;
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

function copyOf(): SimWorld {
  const world = copyWorld(deployed, cluster);
  world.deeds.push(...deployed.deeds);
  return world;
}

/** A user writes to the cluster. */
function write(world: SimWorld, name: string): void {
  world.cluster!.configMaps = {
    ...world.cluster!.configMaps,
    ...foreignObjects({ [`default/${name}`]: { key: 'value' } }),
  };
  settleWorld(world);
}

function lose(world: SimWorld, ...names: readonly string[]): SimWorld {
  for (const name of names) world.machine(name).cut();
  world.dead = names;
  settleWorld(world);
  return world;
}

/** New machines take the places of the dead ones. */
function replace(world: SimWorld): void {
  for (const name of world.dead) {
    world.machine(name).reinstall();
    world.machine(name).isUp = true;
  }
  world.dead = [];
  settleWorld(world);
}

const namesOf = (world: SimWorld): readonly string[] => (world.cluster?.members ?? []).map(({ name }) => name);

describe('two of three control planes are destroyed', () => {
  it('the third one continues alone with all writes, and apply joins two new ones', async () => {
    const world = copyOf();
    write(world, 'last-write');
    lose(world, 'cp-2', 'cp-3');
    const { outcome, planned } = await recoverOn(world, loaded);
    expect(outcome?.failed ?? []).toEqual([]);
    expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
    expect(planned.plan.steps.map(({ id }) => id)).toEqual([
      ...['cp-1/one-upstream', 'w-1/one-upstream', 'cp-1/new-cluster'],
      ...['cp-2/free', 'cp-2/forget', 'cp-3/free', 'cp-3/forget'],
    ]);
    expect(namesOf(world)).toEqual(['cp-1']);
    expect(Object.keys(world.cluster!.nodes).sort()).toEqual(['cp-1', 'w-1']);
    expect(world.cluster!.configMaps).toHaveProperty('default/last-write');
    expect(world.machine('w-1').text('/etc/kubewright/api-proxy.cfg')).not.toContain('10.0.0.12');
    expect((await recoverOn(world, loaded)).planned.plan.steps).toEqual([]);
    replace(world);
    expect(await goOn(world, loaded)).toEqual([]);
    expect(namesOf(world).toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3']);
  });

  it('old machines that return serve nobody, and join again', async () => {
    const world = lose(copyOf(), 'cp-2', 'cp-3');
    await recoverOn(world, loaded);
    world.dead = [];
    powerUp(world);
    expect(['cp-1', 'cp-2', 'cp-3'].filter((name) => world.isServing(world.machine(name)))).toEqual(['cp-1']);
    expect(await goOn(world, loaded)).toEqual([]);
    expect(namesOf(world).toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3']);
  });

  const ended = async () => {
    const world = lose(copyOf(), 'cp-2', 'cp-3');
    const moments: number[] = [];
    world.onMoment = (_machine, number) => moments.push(number);
    const { records } = await recoverOn(world, loaded);
    return { records, moments };
  };

  /** Recovers once more after a failure, and replaces the lost machines. */
  async function goOnRecovering(world: SimWorld): Promise<readonly string[]> {
    const { outcome } = await recoverOn(world, loaded);
    replace(world);
    return [
      ...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message}`),
      ...(await goOn(world, loaded)),
    ];
  }

  it.each(Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })))(
    'the next run finishes it though $name right after a record',
    async ({ turn, ...mishap }) => {
      const { records } = await ended();
      const all = records.map((_record, index) => index + 1);
      const problems: string[] = [];
      for (const at of pointsOf(all, all, { sample: SAMPLE, turn })) {
        const world = lose(copyOf(), 'cp-2', 'cp-3');
        await withMishap(world, loaded, { mishap, at, command: recoverOn });
        problems.push(
          ...(await goOnRecovering(world)).map(
            (problem) => `at ${at}, record ${JSON.stringify(records[at - 1])}: ${problem}`,
          ),
        );
      }
      expect(problems).toEqual([]);
    },
  );

  it('the next run finishes it though the power goes within a script, and the operator with it', async () => {
    const { moments } = await ended();
    const problems: string[] = [];
    for (const at of pointsOf(moments, moments, { sample: SAMPLE, turn: 1 })) {
      const world = lose(copyOf(), 'cp-2', 'cp-3');
      await cutWithin(world, loaded, at, recoverOn);
      problems.push(...(await goOnRecovering(world)).map((problem) => `at ${at}: ${problem}`));
    }
    expect(problems).toEqual([]);
  });
});

it('is refused while a machine that could start would be enough, and names it', async () => {
  const world = lose(copyOf(), 'cp-2', 'cp-3');
  world.dead = [];
  await expect(recoverOn(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    message:
      'etcd needs 2 of its 3 members, and only cp-1 can be reached. ' +
      'It is enough to start one of cp-2 and cp-3, and nothing is lost then; nothing was changed',
    hint:
      'if that is impossible, because they will never come back: ' +
      'kubewright recover -f cluster.yaml --dead cp-2 --dead cp-3',
  });
  world.dead = ['cp-2'];
  await expect(recoverOn(world, loaded)).rejects.toMatchObject({
    message: expect.stringContaining('It is enough to start cp-3') as string,
  });
});

it('is refused while enough members only lack a service, and says how to start it', async () => {
  const world = lose(copyOf(), 'cp-3');
  world.machine('cp-2').stop('kubelet.service');
  settleWorld(world);
  await expect(recoverOn(world, loaded)).rejects.toMatchObject({
    message: expect.stringContaining('cp-1 and cp-2 have their data. Nothing is lost') as string,
    details: expect.arrayContaining([
      'kubelet does not run on cp-2 (systemctl enable --now kubelet)',
    ]) as readonly string[],
  });
});

it('says first that an unreachable member has more recent data', async () => {
  const world = copyOf();
  world.machine('cp-1').cut();
  settleWorld(world);
  await world.clock.drive(world.clock.sleep(600_000, new AbortController().signal));
  write(world, 'later');
  lose(world, 'cp-2', 'cp-3');
  world.machine('cp-1').boot();
  settleWorld(world);
  const first =
    'cp-2 has more recent data than cp-1: its API server worked for 10 minutes after the one of cp-1 had stopped';
  const { outcome } = await recoverOn(world, loaded);
  expect(outcome).toMatchObject({ exitCode: 0 });
  expect(world.said.find((line) => / data (of|than) /.test(line))).toBe(first);
  expect(world.cluster!.configMaps).not.toHaveProperty('default/later');
  world.dead = [];
});

describe('of five control planes, three are destroyed', async () => {
  const more = [4, 5].map((number) => ({
    name: `cp-${number}`,
    address: `10.0.0.${10 + number}`,
    role: 'control-plane' as const,
    labels: {},
    taints: [],
  }));
  const five = clusterOf({ ...plainEntry, nodes: [...plainEntry.nodes, ...more] });
  const ofFive = loadedOf(five);
  const whole = new SimWorld(five, new VirtualClock());
  await applyOn(whole, ofFive);

  it('the most recent of the others continues, and the last one joins it again', async () => {
    const world = copyWorld(whole, five);
    world.deeds.push(...whole.deeds);
    world.machine('cp-1').cut();
    settleWorld(world);
    write(world, 'without-cp-1');
    lose(world, 'cp-3', 'cp-4', 'cp-5');
    world.machine('cp-1').boot();
    settleWorld(world);
    const { outcome } = await recoverOn(world, ofFive);
    expect(outcome?.failed ?? []).toEqual([]);
    expect(namesOf(world)).toEqual(['cp-2']);
    expect(world.cluster!.configMaps).toHaveProperty('default/without-cp-1');
    expect(await judgeWorld(world, five).then((all) => all.filter((line) => line.includes('old one')))).toEqual([]);
    replace(world);
    expect(await goOn(world, ofFive)).toEqual([]);
    expect(namesOf(world).toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3', 'cp-4', 'cp-5']);
  });
});

it('leaves a cluster with a quorum alone', async () => {
  const world = copyOf();
  expect((await recoverOn(world, loaded)).planned.plan.steps).toEqual([]);
  lose(world, 'cp-3');
  await expect(recoverOn(world, loaded)).rejects.toMatchObject({
    hint: 'remove the dead node: kubewright node remove --dead cp-3',
  });
  expect((await planOn(copyOf(), loaded)).plan.steps).toEqual([]);
});
