import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { ETCD_DATA, manifestPath } from '../facts/kubernetes-paths.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { leftBehind } from './testing/left-behind.ts';
import { fileWith, workerLine } from './testing/small-file.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { podVersion } from './versions.ts';
import { sweepCommand } from './testing/sweep-command.ts';

vi.setConfig({ testTimeout: 300_000 });

describe('the only control plane, with etcd.dataDir', async () => {
  const at = (version: string) =>
    fileWith('controlPlane: { etcd: { dataDir: /data/etcd } }', [controlPlane(1)], version);
  const [old, newer] = [at('1.36.3'), at('1.37.3')];
  const deployed = new SimWorld(old.cluster, new VirtualClock());
  await applyOn(deployed, old);
  function running() {
    const world = copyWorld(deployed, newer.cluster);
    world.deeds.push(...deployed.deeds);
    return { world, machine: world.machine('cp-1') };
  }
  const finish = async (world: SimWorld) => [...(await goOn(world, newer)), ...leftBehind(world, '1.37.3')];

  it('is upgraded, although kubeadm cannot copy the data', async () => {
    const { world, machine } = running();
    expect(machine.file(ETCD_DATA).type).toBe('link');
    expect(await finish(world)).toEqual([]);
    expect(podVersion(machine, 'etcd')).toBe('3.7.0');
  });

  it('gets the previous minor version of etcd back if the next one does not start', async () => {
    const { world, machine } = running();
    world.obstacleTo = (text) => (text.includes('etcd:3.7') ? 'exec format error' : undefined);
    expect((await applyOn(world, newer)).outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/upgrade-etcd']);
    expect([podVersion(machine, 'etcd'), podVersion(machine, 'kube-apiserver')]).toEqual(['3.6.16', '1.36.3']);
    world.obstacleTo = () => undefined;
    expect(await finish(world)).toEqual([]);
  });

  it('keeps the next one after a power cut, because the cluster version has risen', async () => {
    const { world, machine } = running();
    world.onMoment = () => void (machine.text(manifestPath('etcd')).includes('etcd:3.7') && machine.cut());
    await applyOn(world, newer);
    world.onMoment = () => undefined;
    powerUp(world);
    expect([world.cluster?.etcdMinor, podVersion(machine, 'etcd')]).toEqual([7, '3.7.0']);
    expect(await finish(world)).toEqual([]);
  });
});

describe('three members get the release that the file names', async () => {
  const PLANES = ['cp-1', 'cp-2', 'cp-3'];
  const naming = (etcd?: string, version = '1.36.3') =>
    fileWith(
      `controlPlane: { etcd: { ${etcd === undefined ? '' : `version: ${etcd}`} } }`,
      [...[1, 2, 3].map((number) => controlPlane(number)), workerLine(1)],
      version,
    );
  const [plain, named] = [naming(), naming('3.6.18')];
  const deployed = new SimWorld(plain.cluster, new VirtualClock());
  await applyOn(deployed, plain);
  function running(): SimWorld {
    const world = copyWorld(deployed, named.cluster);
    world.deeds.push(...deployed.deeds);
    return world;
  }
  const members = (world: SimWorld) => PLANES.map((name) => podVersion(world.machine(name), 'etcd'));
  const finish = async (world: SimWorld, loaded = named, wanted = '3.6.18') => [
    ...(await goOn(world, loaded)),
    ...members(world).filter((version) => version !== wanted),
  ];
  const swept = await sweepCommand({
    loaded: named,
    command: applyOn,
    copyOf: running,
    goOn: (world) => finish(world),
    sample: 1,
    steps: /etcd/,
  });

  it('one after another, after a snapshot', async () => {
    const { plan } = swept.end.planned;
    expect(
      plan.steps.filter(({ id }) => id.includes('etcd')).map(({ id, needs }) => [id, needs.map(({ step }) => step)]),
    ).toEqual([
      ['cp-3/save-etcd-before-patch', PLANES.map((name) => `${name}/images`)],
      ['cp-1/upgrade-etcd', ['cp-3/save-etcd-before-patch']],
      ['cp-2/upgrade-etcd', ['cp-1/upgrade-etcd']],
      ['cp-3/upgrade-etcd', ['cp-2/upgrade-etcd']],
    ]);
    expect(await finish(swept.world)).toEqual([]);
  });
  it.each(swept.turns)('though $name', async (turn) => expect(await swept.afterMishaps(turn)).toEqual([]));
  it('though the power goes within a script', async () => expect(await swept.afterCuts()).toEqual([]));

  it('and a broken one stops at the first, which gets the old one back', async () => {
    const world = running();
    world.obstacleTo = (text) => (text.includes('etcd:3.6.18') ? 'exec format error' : undefined);
    expect((await applyOn(world, named)).outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/upgrade-etcd']);
    expect(await finish(world, plain, '3.6.8')).toEqual([]);
  });

  it('unless one of them is down', async () => {
    const world = running();
    world.machine('cp-2').cut();
    await expect(planOn(world, named)).rejects.toMatchObject({ code: 'refused' });
  });

  it('in an upgrade over two minor versions, and in a rollback to an early release', async () => {
    const [first, last] = [naming(undefined, '1.35.12'), naming('3.7.5', '1.37.2')];
    const world = new SimWorld(first.cluster, new VirtualClock());
    await applyOn(world, first);
    await applyOn(world, last);
    expect(await finish(world, last, '3.7.5')).toEqual([]);
    expect(await finish(world, naming('3.6.9'), '3.6.9')).toEqual([]);
  });

  it.each(['3.7.3', '3.5.33', 'v3.6.18', '3.6.18-0'])('unless that is %s', (version) =>
    expect(() => naming(version)).toThrow('is not a release of etcd 3.6, which Kubernetes 1.36 needs'),
  );
});
