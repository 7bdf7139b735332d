import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { foreignObjects } from '../../../model/foreign.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { RESTORE_MARK } from '../../../shell/remote-paths.ts';
import { applyOn, loadedOf, planOn, type Attempt } from '../../../sim/deployment.ts';
import { restoreOn } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { judgeWorld } from '../../../sim/judge-world.ts';
import { cutWithin, mishaps, withMishap } from '../../../sim/mishaps.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { backupOf } from '../testing/backup-of.ts';
import { leftBehind } from '../../../sim/testing/left-behind.ts';
import { pointsOf } from '../../../sim/testing/sweep-points.ts';
import { holding } from '../../../sim/testing/small-file.ts';
import type { Restoring } from '../../../app/deploy/restoring.ts';
import { podVersion } from '../../../sim/versions.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const SAMPLE = 2;
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const names = cluster.nodes.map(({ name }) => name);

function write(world: SimWorld, name: string): void {
  world.cluster!.configMaps = {
    ...world.cluster!.configMaps,
    ...foreignObjects({ [`shop/${name}`]: { key: 'value' } }),
  };
  settleWorld(world);
}

describe('a backup on the machines of its cluster', async () => {
  const deployed = new SimWorld(cluster, new VirtualClock());
  await applyOn(deployed, loaded);
  write(deployed, 'before');
  const backup = deployed.cluster!.copy();
  const restore = restoreOn(backupOf(deployed, loaded));
  write(deployed, 'after');

  const running = (): SimWorld => {
    const world = copyWorld(deployed, cluster);
    world.backup = backup;
    return world;
  };

  const problemsOf = async (world: SimWorld): Promise<readonly string[]> => {
    const objects = world.cluster?.configMaps ?? {};
    return [
      ...('shop/before' in objects ? [] : ['the objects of the backup are missing']),
      ...('shop/after' in objects ? ['the old cluster continues'] : []),
      ...[...world.machines.values()]
        .filter((machine) => machine.has(RESTORE_MARK))
        .map(({ name }) => `the mark is left on ${name}`),
      ...(await planOn(world, loaded)).plan.steps.map(({ id, why }) => `still to do: ${id}: ${why}`),
      ...(await judgeWorld(world, cluster)),
    ];
  };

  const goOn = async (world: SimWorld): Promise<readonly string[]> => {
    const again = await restore(world, loaded);
    return [
      ...(again.outcome?.failed ?? []).map(
        ({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`,
      ),
      ...(await problemsOf(world)),
    ];
  };

  const whole = running();
  const moments: number[] = [];
  whole.onMoment = (_machine, number) => moments.push(number);
  const { records, outcome, planned } = await restore(whole, loaded);
  const all = records.map((_record, index) => index + 1);
  /** Later records are those of any new cluster. */
  const early = all.slice(
    0,
    records.findIndex((record) => record.type === 'step.finished' && record.step === 'cp-1/init') + 1,
  );

  it('does not reset a worker on hold', async () => {
    const held = holding(loaded, 'w-1');
    await expect(restoreOn(backupOf(deployed, held))(running(), held)).rejects.toThrow('w-1 is on hold');
  });

  it('replaces the cluster while it runs. First etcd is saved, and everything stops', async () => {
    expect(outcome?.failed ?? []).toEqual([]);
    expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
    expect(await problemsOf(whole)).toEqual([]);
    const ids = planned.plan.steps.map(({ id }) => id);
    expect(ids.slice(0, 2 + names.length)).toEqual([
      'cluster/save-etcd',
      ...names.map((name) => `${name}/set-aside`),
      'cluster/stopped',
    ]);
    const others = planned.plan.steps.slice(2 + names.length);
    expect(
      others.filter(({ needs }) => !needs.some(({ step, when }) => step === 'cluster/stopped' && when === 'succeeded')),
    ).toEqual([]);
  });

  it('replaces what is left of it, without a snapshot, if etcd has no quorum', async () => {
    const world = running();
    for (const name of ['cp-1', 'cp-2']) world.machine(name).stop('kubelet.service');
    settleWorld(world);
    const again = await restore(world, loaded);
    expect(again.planned.plan.steps[0]?.id).toBe('cp-1/set-aside');
    expect(again.outcome?.failed ?? []).toEqual([]);
    expect(await problemsOf(world)).toEqual([]);
  });

  it.each([
    ['3.6.18', '3.6.18'],
    ['3.6.5', '3.6.8'],
  ])('from etcd %s gives all members %s', async (etcdVersion, wanted) => {
    const [world, made] = [running(), backupOf(deployed, loaded)];
    const withVersion = (): Restoring => {
      const restoring = made();
      const judge: Restoring['judge'] = async (snapshot) => {
        const judged = await restoring.judge(snapshot);
        return { ...judged, restoration: judged.restoration && { ...judged.restoration, etcdVersion } };
      };
      return { ...restoring, judge };
    };
    await restoreOn(withVersion)(world, loaded);
    expect(await problemsOf(world)).toEqual([]);
    expect(names.flatMap((name) => podVersion(world.machine(name), 'etcd') || [])).toEqual([wanted, wanted, wanted]);
  });

  it('is the rollback from an upgrade that stopped halfway', async () => {
    const world = running();
    const newer = loadedOf(clusterOf({ ...plainEntry, version: '1.37.2' }));
    const half = (attempt: Attempt): void => {
      if (attempt.records.some((record) => record.type === 'step.finished' && record.step === 'cp-1/upgrade'))
        attempt.operator.kill();
    };
    await applyOn(world, newer, { onRecord: half });
    expect(leftBehind(world, '1.36.3')).not.toEqual([]);
    world.violations.length = 0;
    world.deeds.length = 0;
    const back = await restore(world, loaded);
    expect(back.outcome?.failed.map(({ step, error }) => [step, error.message, error.details])).toEqual([]);
    expect(leftBehind(world, '1.36.3')).toEqual([]);
    expect(await problemsOf(world)).toEqual([]);
  });

  it.each(Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })))(
    'is restored though $name right after a record',
    async ({ turn, ...mishap }) => {
      const problems: string[] = [];
      for (const at of pointsOf(all, early, { sample: SAMPLE, turn })) {
        const world = running();
        await withMishap(world, loaded, { mishap, at, command: restore });
        problems.push(
          ...(await goOn(world)).map((problem) => `at ${at}, record ${JSON.stringify(records[at - 1])}: ${problem}`),
        );
      }
      expect(problems).toEqual([]);
    },
  );

  it('is restored though the power goes within a script, and apply makes no empty cluster meanwhile', async () => {
    const problems: string[] = [];
    for (const at of pointsOf(moments, moments, { sample: 2 * SAMPLE, turn: 0 })) {
      const world = running();
      await cutWithin(world, loaded, at, restore);
      const uid = world.cluster?.uid;
      if (uid === undefined) {
        const said = await planOn(world, loaded).then(
          () => 'apply would create an empty cluster',
          () => undefined,
        );
        if (said !== undefined) problems.push(`at ${at}: ${said}`);
      }
      problems.push(...(await goOn(world)).map((problem) => `at ${at}: ${problem}`));
    }
    expect(problems).toEqual([]);
  });
});
