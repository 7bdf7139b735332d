import { describe, expect, it, vi } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { UNIT_ETCD_CA } from '../../../adoptable/plan/found-cluster.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { powerUp } from '../../../sim/mishaps.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import {
  NODES,
  adoptOn,
  adopted,
  checkOn,
  completedFile,
  fileOf,
  finishOn,
  foreign,
  layoutOf,
  preview,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';
import { placeEtcd, type EtcdPlaces } from '../testing/etcd-elsewhere.ts';
import { sweepCommand } from '../../../sim/testing/sweep-command.ts';
import { isWhole } from '../../../sim/testing/sweep-points.ts';

vi.setConfig({ testTimeout: isWhole ? 0 : 300_000 });

const OTHERS = ['10.0.0.31', '10.0.0.32', '10.0.0.33'];

function worldWith(places: EtcdPlaces): SimWorld {
  const world = foreign('kubespray');
  placeEtcd(world, places);
  return world;
}

/** Also checks that exactly the control planes have members. */
async function moved(world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const problems = await adopted(world, loaded);
  const members =
    world.cluster?.members.map(({ name, isLearner }) => `${name}${isLearner ? ' learns' : ''}`).toSorted() ?? [];
  return [
    ...problems,
    ...(members.join(' ') === 'cp-1 cp-2 cp-3' ? [] : members),
    ...(world.machine('w-1').isRunning(ETCD_UNIT) ? ['etcd runs on w-1'] : []),
  ];
}

describe('etcd on a worker, a control plane and another machine', async () => {
  const before = worldWith({ members: ['w-1', 'cp-1', '10.0.0.31'] });
  const loaded = await completedFile(before);
  const goOn = (world: SimWorld): Promise<readonly string[]> => moved(world, loaded);
  const swept = await sweepCommand({
    loaded,
    command: adoptOn,
    copyOf: () => copyWorld(before, loaded.cluster),
    goOn,
    sample: 1,
    steps: /add-etcd|remove-etcd|stop-etcd/,
  });

  it("moves to the control planes with the old members' flags, and cannot go back", async () => {
    const { world, end } = swept;
    expect([end.outcome?.failed, world.violations]).toEqual([[], []]);
    expect(world.machine('cp-3').command('etcd')).toContain('--election-timeout=5000');
    await expect(undoOn(world, loaded)).rejects.toThrow('changed the etcd membership, which cannot be undone');
    expect(await run(finishOn, world, loaded)).toEqual([]);
    expect([world.machine('w-1').etcdMemberId, world.machine('w-1').has(UNIT_ETCD_CA.authorityKey)]).toEqual([
      undefined,
      false,
    ]);
  });

  it('survives kills and power cuts', async () => {
    for (const mishap of isWhole ? swept.turns : swept.turns.slice(1, 2))
      expect(await swept.afterMishaps(mishap)).toEqual([]);
    expect(isWhole ? await swept.afterCuts() : []).toEqual([]);
  });

  it('removes no member while the quorum would be lost', async () => {
    const world = copyWorld(before, loaded.cluster);
    const onRecord: NonNullable<Parameters<typeof adoptOn>[2]>['onRecord'] = ({ records }) => {
      const last = records.at(-1);
      if (last?.type === 'step.finished' && last.step.startsWith('cluster/remove-etcd'))
        for (const name of ['cp-2', 'cp-3']) world.machine(name).cut();
    };
    const { outcome } = await adoptOn(world, loaded, { onRecord });
    expect([outcome?.failed.length, world.cluster?.members.length, world.violations]).toEqual([1, 4, []]);
  });
});

describe('etcd on three other machines', async () => {
  const before = worldWith({ members: OTHERS, keyOn: 'cp-2' });
  const loaded = await completedFile(before);

  it('needs its own consent, and says what is left to do', async () => {
    const { report, consents } = await checkOn(before);
    expect(consents).toEqual([{ code: 'move-etcd' }]);
    const evidence = report.findings.find(({ code }) => code === 'move-etcd')?.evidence.join('\n');
    expect(evidence).toMatch(
      /cp-1 gets a new member[^]*the member etcd3 \(https:\/\/10.0.0.33:2380\) is removed[^]*Stop etcd there/,
    );
    expect(loaded.text).toContain('quota-backend-bytes: "8589934592"');
  });

  it('can go back while no new member has a vote', async () => {
    const world = copyWorld(before, loaded.cluster);
    world.obstacleTo = (text) => (text.includes('--initial-cluster=') ? 'the disk is full' : undefined);
    expect(await run(adoptOn, world, loaded)).toEqual([
      expect.stringMatching(/^cp-1\/add-etcd failed.*the disk is full/),
    ]);
    expect(await run(undoOn, world, loaded)).toEqual([]);
    expect(layoutOf(world)).toEqual(layoutOf(before));
  });

  it('replaces a learner that a power cut has left', async () => {
    const world = copyWorld(before, loaded.cluster);
    world.onMoment = (machine) => void (machine.name === 'cp-2' && machine.has(manifestPath('etcd')) && machine.cut());
    await adoptOn(world, loaded);
    world.onMoment = () => undefined;
    powerUp(world);
    const learner = world.cluster?.members.find(({ isLearner }) => isLearner);
    expect(learner?.name).toBe('cp-2');
    expect((await checkOn(world, loaded)).consents).toContainEqual({ code: 'move-etcd' });
    expect(await moved(world, loaded)).toEqual([]);
    expect(world.machine('cp-2').etcdMemberId).not.toBe(learner?.id);
  });
});

it.each<[string, EtcdPlaces]>([
  ['one worker, which has the only key', { members: ['w-1'] }],
  ['all control planes and a worker', { members: ['w-1', 'cp-1', 'cp-2', 'cp-3'] }],
  ["other machines, in kubeadm's layout", { members: OTHERS, keyOn: 'cp-3', isOfKubeadm: true }],
])('moves etcd from %s', async (_name, places) => {
  const world = worldWith(places);
  const loaded = await completedFile(world);
  expect(await moved(world, loaded)).toEqual([]);
  await expect(undoOn(world, loaded)).rejects.toThrow('cannot be undone');
});

it('names the pause if the only member is on a control plane', async () => {
  expect((await checkOn(worldWith({ members: ['cp-1'] }))).consents).toContainEqual({ code: 'api-pause' });
});

it('lists what prevents a move', async () => {
  const world = worldWith({ members: OTHERS });
  const { cluster } = world;
  const [first, second, third] = cluster!.members;
  cluster!.members = [{ ...first!, name: 'cp-1' }, { ...second!, elsewhere: 'down' as const }, third!].map(
    (member) => ({
      ...member,
      database: { sizeBytes: 3e9, usedBytes: 1e9 },
    }),
  );
  world.machine('cp-3').etcdMemberId = 'dead';
  const reasons = await reasonsAgainst(world);
  const expected = [
    'no node has /etc/ssl/etcd/ssl/ca-key.pem',
    'etcd2 is not a healthy voter',
    'cp-1 has the name of a control plane',
    'cp-3: /var/lib/etcd has',
    'a quota of 2147483648',
  ];
  expect(expected.filter((words) => !reasons.includes(words))).toEqual([]);
});

it('does not move etcd to fewer than three control planes', async () => {
  const smaller = await fileOf({ nodes: NODES.filter((_node, index) => index !== 2) });
  const world = copyWorld(worldWith({ members: OTHERS, keyOn: 'cp-1' }), smaller.cluster);
  const { 'cp-3': _gone, ...nodes } = world.cluster!.nodes;
  world.cluster!.nodes = nodes;
  expect(await reasonsAgainst(world, smaller)).toMatch(
    /^adopt-etcd : the etcd members are etcd1 .*, and the cluster has 2 control planes$/,
  );
  await expect(preview(world, smaller)).rejects.toThrow('1 reason against');
});
