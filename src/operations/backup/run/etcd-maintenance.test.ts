import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import type { EtcdAlarm } from '../../../model/etcd.ts';
import { ETCD_SNAPSHOTS_UNIT } from '../../../facts/etcd-snapshots.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { AGE, UPLOAD_LOGIN, UPLOAD_SNAPSHOTS } from '../../../shell/remote-paths.ts';
import { applyOn, loadedOf, planOn, resetOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { defragOn } from '../testing/simulated-commands.ts';

vi.setConfig({ testTimeout: 600_000 });
const [MB, GB] = [1e6, 1e9];
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** The deployed world with databases of these sizes. `cp-1` leads. */
function worldWith(sizeBytes: number, usedBytes: number, alarms?: readonly EtcdAlarm[]): SimWorld {
  const world = copyWorld(deployed, cluster);
  world.violations.length = 0;
  if (world.cluster === undefined) throw new Error('there is no cluster');
  world.cluster.members = world.cluster.members.map((member, index) => ({
    ...{ ...member, database: { sizeBytes, usedBytes, quotaBytes: 2 * GB } },
    ...(alarms !== undefined && index === 1 && { alarms }),
  }));
  return world;
}

const sizesOf = ({ cluster: seen }: SimWorld): readonly (number | undefined)[] =>
  seen?.members.map(({ database }) => database?.sizeBytes) ?? [];
const stepsOf = ({ planned }: Awaited<ReturnType<typeof defragOn>>): readonly string[] =>
  planned.plan.steps.map(({ id }) => id);

describe('etcd defrag', () => {
  it('handles one member after another, the leader last, and has nothing to do afterwards', async () => {
    const world = worldWith(900 * MB, 200 * MB);
    const first = await defragOn(world, loaded);
    expect(first.outcome).toMatchObject({ result: 'succeeded' });
    expect(stepsOf(first)).toEqual(['cp-2/defragment-etcd', 'cp-3/defragment-etcd', 'cp-1/defragment-etcd']);
    expect({ sizes: sizesOf(world), violations: world.violations }).toEqual({
      sizes: [200 * MB, 200 * MB, 200 * MB],
      violations: [],
    });
    expect(stepsOf(await defragOn(world, loaded))).toEqual([]);
  });

  it('leaves a database alone that would gain little', async () =>
    expect(stepsOf(await defragOn(worldWith(900 * MB, 890 * MB), loaded))).toEqual([]));

  it('makes a full etcd writable again, also after the operator was killed at any record', async () => {
    const whole = await defragOn(worldWith(2 * GB, 1.99 * GB, ['NOSPACE']), loaded);
    expect(stepsOf(whole)).toEqual([
      'cluster/compact-etcd',
      'cp-2/defragment-etcd',
      'cp-3/defragment-etcd',
      'cp-1/defragment-etcd',
      'cluster/disarm-etcd',
    ]);
    for (const at of [2, 5, 9, whole.records.length - 1]) {
      const world = worldWith(2 * GB, 1.99 * GB, ['NOSPACE']);
      await defragOn(world, loaded, {
        onRecord: ({ operator, records }) => void (records.length === at && operator.kill()),
      });
      const { outcome } = await defragOn(world, loaded);
      expect({ at, result: outcome?.result, violations: world.violations }).toEqual({
        at,
        result: 'succeeded',
        violations: [],
      });
      expect(world.cluster?.members.flatMap(({ alarms = [] }) => alarms)).toEqual([]);
      expect((await planOn(world, loaded)).plan.steps).toEqual([]);
    }
  });

  it('makes a full etcd writable while a member is lost, and the removal can then judge that node', async () => {
    const world = worldWith(2 * GB, 1.99 * GB, ['NOSPACE']);
    const without = loadedOf({ ...cluster, nodes: cluster.nodes.filter(({ name }) => name !== 'cp-3') });
    const node = world.cluster!.nodes['cp-3']!;
    world.machine('cp-3').cut();
    world.dead = ['cp-3'];
    const clusterVia = world.clusterVia.bind(world);
    // Nobody can write that the kubelet is silent.
    world.clusterVia = (machine) => {
      const seen = clusterVia(machine);
      if (seen.state !== 'known' || !world.cluster!.members.some(({ alarms }) => alarms)) return seen;
      return { ...seen, value: { ...seen.value, nodes: { ...seen.value.nodes, 'cp-3': { ...node, isReady: true } } } };
    };
    await expect(planOn(world, without)).rejects.toMatchObject({
      details: [expect.stringMatching(/alarm NOSPACE.*First run kubewright etcd defrag/)],
    });
    const cure = await defragOn(world, loaded);
    expect([cure.outcome?.failed, stepsOf(cure)]).toEqual([
      [],
      ['cluster/compact-etcd', 'cp-2/defragment-etcd', 'cp-1/defragment-etcd', 'cluster/disarm-etcd'],
    ]);
    expect((await applyOn(world, without)).outcome?.failed).toEqual([]);
    expect([world.cluster?.members.map(({ name }) => name), world.violations]).toEqual([['cp-1', 'cp-2'], []]);
  });

  it('pauses no member while another is lost, if their files have room', async () => {
    const world = worldWith(GB, GB, ['NOSPACE']);
    world.machine('cp-3').cut();
    expect(stepsOf(await defragOn(world, loaded))).toEqual(['cluster/compact-etcd', 'cluster/disarm-etcd']);
  });

  it('keeps the alarm if etcd is full of objects', async () => {
    const world = worldWith(4 * GB, 3.9 * GB, ['NOSPACE']);
    const { outcome } = await defragOn(world, loaded);
    expect(outcome?.failed.map(({ step }) => step)).toEqual(['cluster/disarm-etcd']);
    expect(world.cluster?.members.flatMap(({ alarms = [] }) => alarms)).toEqual(['NOSPACE']);
  });

  it.each([
    [
      'a member is down',
      (world: SimWorld) => world.machine('cp-3').cut(),
      undefined,
      /only 1 of 3 etcd members would be healthy/,
    ],
    ['a member has corrupt data', () => undefined, ['CORRUPT'] as const, /cp-2 is corrupt/],
  ])('changes nothing while %s', async (_what, damage, alarms, why) => {
    const world = worldWith(900 * MB, 200 * MB, alarms);
    damage(world);
    await expect(defragOn(world, loaded)).rejects.toThrow(why);
    expect(sizesOf(world)).toEqual([900 * MB, 900 * MB, 900 * MB]);
  });
});

describe('snapshots of etcd', () => {
  const wanted = loadedOf({ ...cluster, wide: { ...cluster.wide, backup: { everyHours: 6, keep: 3 } } });
  const running = (world: SimWorld): readonly string[] =>
    [...world.machines.values()].filter((machine) => machine.isRunning(ETCD_SNAPSHOTS_UNIT)).map(({ name }) => name);

  it('are taken on every control plane, unless the file turns them off', async () => {
    const world = worldWith(900 * MB, 890 * MB);
    const off = loadedOf({ ...cluster, wide: { ...cluster.wide, backup: { everyHours: 0, keep: 7 } } });
    const all = ['cp-1', 'cp-2', 'cp-3'];
    expect(running(world)).toEqual(all);
    for (const [file, on] of [[wanted, all] as const, [off, []] as const, [loaded, all] as const]) {
      expect((await applyOn(world, file)).outcome).toMatchObject({ result: 'succeeded' });
      expect({ on: running(world), again: (await planOn(world, file)).plan.steps }).toEqual({ on, again: [] });
    }
  });

  it('are uploaded while the file asks for it, and nothing of that stays afterwards', async () => {
    const upload = {
      address: 's3://backups',
      url: 'https://s3.example.com/backups',
      region: 'us-east-1',
      recipients: ['age1x'],
    };
    const login = { from: 'environment', variable: 'PATH' } as const;
    const { wide } = wanted.cluster;
    const uploading = loadedOf({
      ...cluster,
      wide: { ...wide, backup: { everyHours: 6, keep: 3, upload: upload as never } },
      uploadLogin: { accessKeyId: login, secretAccessKey: login },
    });
    const world = worldWith(900 * MB, 890 * MB);
    const has = (path: string): readonly boolean[] => [...world.machines.values()].map((machine) => machine.has(path));
    const first = await applyOn(world, uploading);
    expect(first.outcome).toMatchObject({ result: 'succeeded' });
    expect(JSON.stringify([first.planned.json, first.records])).not.toContain(process.env['PATH']);
    expect([has(AGE), has(UPLOAD_LOGIN)]).toEqual([
      [true, true, true, false],
      [true, true, true, false],
    ]);
    expect((await planOn(world, uploading)).plan.steps).toEqual([]);
    const other = copyWorld(world, uploading.cluster);
    expect((await resetOn(other, uploading)).outcome).toMatchObject({ result: 'succeeded' });
    expect(
      [...other.machines.values()].filter((machine) =>
        [AGE, UPLOAD_LOGIN, UPLOAD_SNAPSHOTS].some((path) => machine.has(path)),
      ),
    ).toEqual([]);
    expect((await applyOn(world, wanted)).outcome).toMatchObject({ result: 'succeeded' });
    expect({
      left: [...has(AGE), ...has(UPLOAD_LOGIN)].filter(Boolean),
      on: running(world),
      again: (await planOn(world, wanted)).plan.steps,
    }).toEqual({
      left: [],
      on: ['cp-1', 'cp-2', 'cp-3'],
      again: [],
    });
  });
});
