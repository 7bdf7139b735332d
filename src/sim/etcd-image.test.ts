import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { ETCD_DATA, manifestPath } from '../facts/kubernetes-paths.ts';
import { applyOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { leftBehind } from './testing/left-behind.ts';
import { fileWith } from './testing/small-file.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { podVersion } from './versions.ts';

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
