import { describe, expect, it, vi } from 'vitest';
import type { Restoring } from '../../../app/deploy/restoring.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { foreignObjects } from '../../../model/foreign.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { RESTORE_MARK } from '../../../shell/remote-paths.ts';
import { applyOn, loadedOf, planOn } from '../../../sim/deployment.ts';
import { restoreOn } from '../testing/simulated-commands.ts';
import { judgeWorld } from '../../../sim/judge-world.ts';
import { cutWithin, mishaps, withMishap } from '../../../sim/mishaps.ts';
import { calicoAgent } from '../../../sim/sim-agents.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { backupOf } from '../testing/backup-of.ts';
import { pointsOf } from '../../../sim/testing/sweep-points.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const SAMPLE = 2;
const THEIRS = 'shop/settings';

/** The old machines, and new ones with other addresses. */
const before = clusterOf(plainEntry);
const after = clusterOf({
  ...plainEntry,
  nodes: plainEntry.nodes.map((node) => ({ ...node, address: node.address.replace(/^10\.\d+/, '10.99') })),
});
const loaded = loadedOf(after);

/** A cluster with objects of its users, and a backup of it. */
async function backedUp(): Promise<{ readonly restoringOf: () => Restoring; readonly newWorld: () => SimWorld }> {
  const world = new SimWorld(before, new VirtualClock());
  await applyOn(world, loadedOf(before));
  const { cluster } = world;
  if (cluster === undefined) throw new Error('there is no cluster');
  cluster.configMaps = { ...cluster.configMaps, ...foreignObjects({ [THEIRS]: { colour: 'blue' } }) };
  return {
    restoringOf: backupOf(world, loaded),
    newWorld: () => {
      const fresh = new SimWorld(after, new VirtualClock());
      fresh.countOnFrom(world);
      fresh.backup = cluster;
      // The new machines are larger, so they must not get the reservations of the old ones.
      for (const machine of fresh.machines.values())
        machine.facts = { ...machine.facts, platform: { ...machine.facts.platform, cpus: 8 } };
      return fresh;
    },
  };
}

describe('a backup on new machines with other addresses', async () => {
  const { restoringOf, newWorld } = await backedUp();
  const restore = restoreOn(restoringOf);
  const whole = newWorld();
  const moments: number[] = [];
  const halfDone: number[] = [];
  whole.onMoment = (machine, number) => {
    moments.push(number);
    if (machine.has(RESTORE_MARK)) halfDone.push(number);
  };
  const { records, outcome, planned } = await restore(whole, loaded);
  const all = records.map((_record, index) => index + 1);

  /** Lists what is wrong after a restore: it must be complete, and `plan` must have nothing to do. */
  const problemsOf = async (world: SimWorld): Promise<readonly string[]> => [
    ...(world.cluster?.configMaps[THEIRS]?.['colour'] === 'blue' ? [] : ['the objects of the backup are missing']),
    ...(world.cluster?.uid === whole.backup?.uid ? [] : ['it is another cluster']),
    ...[...world.machines.values()]
      .filter((machine) => machine.has(RESTORE_MARK))
      .map(({ name }) => `the mark is left on ${name}`),
    ...(await planOn(world, loaded)).plan.steps.map(({ id, why }) => `still to do: ${id}: ${why}`),
    ...(await judgeWorld(world, after)),
  ];

  /** Restores again after a failure. */
  const goOn = async (world: SimWorld): Promise<readonly string[]> => {
    const again = await restore(world, loaded);
    return [
      ...(again.outcome?.failed ?? []).map(
        ({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`,
      ),
      ...(await problemsOf(world)),
    ];
  };

  it('is restored with its objects and keys, and nothing is left to do', async () => {
    expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
    expect(await problemsOf(whole)).toEqual([]);
    const secrets = [...restoringOf().secrets.values()].map((bytes) => bytes.toString().trim());
    expect(
      secrets.filter((secret) =>
        JSON.stringify([planned.plan, planned.json, records]).includes(JSON.stringify(secret).slice(1, -1)),
      ),
    ).toEqual([]);
  });

  it.each(Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })))(
    'is restored though $name right after a record',
    async ({ turn, ...mishap }) => {
      const problems: string[] = [];
      const late = all.filter((at) => !JSON.stringify(records[at - 1]).includes('/prepare"'));
      for (const at of pointsOf(all, late, { sample: SAMPLE, turn })) {
        const world = newWorld();
        await withMishap(world, loaded, { mishap, at, command: restore });
        problems.push(
          ...(await goOn(world)).map((problem) => `at ${at}, record ${JSON.stringify(records[at - 1])}: ${problem}`),
        );
      }
      expect(problems).toEqual([]);
    },
  );

  it(
    'is restored though the power goes within a script, ' + 'and no other command makes an empty cluster meanwhile',
    async () => {
      const problems: string[] = [];
      for (const at of pointsOf(moments, halfDone, { sample: SAMPLE, turn: 0 })) {
        const world = newWorld();
        await cutWithin(world, loaded, at, restore);
        const isCreated =
          world.cluster !== undefined && [...world.machines.values()].some((machine) => world.isServing(machine));
        const isBegun = [...world.machines.values()].some((machine) => machine.has(RESTORE_MARK));
        const planned =
          isBegun && !isCreated ? await planOn(world, loaded).catch(({ message }: Error) => message) : 'interrupted';
        if (typeof planned !== 'string' || !planned.includes('interrupted'))
          problems.push(`at ${at}: apply would create an empty cluster`);
        problems.push(...(await goOn(world)).map((problem) => `at ${at}: ${problem}`));
      }
      expect(problems).toEqual([]);
    },
  );

  it('ends only when the agents and the add-ons of the backup run, also in a run that continues it', async () => {
    const network = { agents: [{ ...calicoAgent(), workload: 'kube-system/DaemonSet/kube-proxy' }], tunnels: [] };
    const addons = [{ addon: 'coredns', namespace: 'kube-system', deadlineSeconds: 60, workloads: [] }];
    const command = restoreOn(() => {
      const restoring = restoringOf();
      const judge: Restoring['judge'] = async (snapshot) => {
        const judged = await restoring.judge(snapshot);
        return { ...judged, restoration: { ...judged.restoration!, network, addons } };
      };
      return { ...restoring, judge };
    });
    const world = newWorld();
    const at = records.findIndex((record) => JSON.stringify(record).includes('"cluster/ready"'));
    const runs = [await command(newWorld(), loaded)];
    await withMishap(world, loaded, { mishap: mishaps.killed, at, command });
    runs.push(await command(world, loaded));
    expect(runs.map((each) => each.planned.plan.steps.some(({ id }) => id.endsWith('/init')))).toEqual([true, false]);
    for (const {
      planned: { plan },
      outcome: end,
    } of runs) {
      const wait = plan.steps.find(({ id }) => id === 'cluster/addons-restored');
      expect(wait?.actions.map(({ action }) => action.kind)).toEqual(['plugin-ready', 'addon-ready']);
      const last = plan.steps.find(({ id }) => id.endsWith('/restored'));
      expect(last?.needs).toContainEqual({ step: wait?.id, when: 'succeeded' });
      expect(end?.failed).toEqual([]);
    }
  });

  const webhooks = { entries: [{ key: '/registry/gate', base64: '' }], allowed: [] };
  const command = restoreOn(() => {
    const restoring = restoringOf();
    const judge: Restoring['judge'] = async (snapshot) => {
      const judged = await restoring.judge(snapshot);
      return { ...judged, restoration: { ...judged.restoration!, webhooks } };
    };
    return { ...restoring, judge };
  });

  it('removes the gate for webhooks although a worker dies, and keeps the mark', async () => {
    const world = newWorld();
    const { outcome } = await command(world, loaded, {
      onRecord: ({ records: now }) =>
        void (JSON.stringify(now.at(-1)).includes('"w-1/join"') && world.machine('w-1').cut()),
    });
    expect([outcome?.failed.map(({ step }) => step), world.cluster?.hasRestoreGate]).toEqual([['w-1/join'], false]);
    expect([...world.machines.values()].some((machine) => machine.has(RESTORE_MARK))).toBe(true);
  });

  it('removes the gate for webhooks before the mark, whichever command continues', async () => {
    expect(planned.plan.steps.map(({ id }) => id)).not.toContain('cluster/webhooks-restored');
    const at = records.findIndex((record) => JSON.stringify(record).includes('"cluster/ready"'));
    for (const next of [command, applyOn]) {
      const world = newWorld();
      await withMishap(world, loaded, { mishap: mishaps.killed, at, command });
      expect(world.cluster?.hasRestoreGate).toBe(true);
      const { steps } = (await next(world, loaded)).planned.plan;
      const last = steps.find(({ id }) => id.endsWith('/restored'));
      expect(last?.needs).toContainEqual({ step: 'cluster/webhooks-restored', when: 'succeeded' });
      expect([world.cluster?.hasRestoreGate, await problemsOf(world)]).toEqual([false, []]);
    }
  });

  it('is refused where another cluster runs', async () => {
    const world = new SimWorld(after, new VirtualClock());
    world.countOnFrom(newWorld());
    await applyOn(world, loaded);
    await expect(restore(world, loaded)).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('nodes of another cluster') as string,
    });
    expect(await judgeWorld(world, after)).toEqual([]);
  });
});
