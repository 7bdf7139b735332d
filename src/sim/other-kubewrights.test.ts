import { describe, expect, it, vi } from 'vitest';
import { KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import { writerOf } from '../facts/record-writer.ts';
import { featuresOfVersion, recordOf } from '../model/features.ts';
import { OWN_VERSION } from '../model/own-version.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { recoverOn, restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { renewOn } from '../operations/keys/testing/simulated-commands.ts';
import { KUBELET_PATCH } from '../planners/documents/patches.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { withoutReservation } from '../planners/testing/without-reservation.ts';
import { APPLIED_COPY } from '../shell/remote-paths.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { applyOn, loadedOf, planOn, type Command } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { makeOlder } from './testing/older-world.ts';
import { ownEntries, recordIn, setOwnEntries } from './testing/own-entries.ts';

vi.setConfig({ testTimeout: 300_000 });

const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** Another kubewright writes the settings. */
function withRecord(world: SimWorld, fields: object, entries: Record<string, string> = {}): SimWorld {
  setOwnEntries(world, { 'applied.json': JSON.stringify({ ...recordIn(world), ...fields }), digest: 'f0', ...entries });
  return world;
}

function setCopy(world: SimWorld, name: string, version: number): void {
  const machine = world.machine(name);
  const copy = {
    ...(JSON.parse(machine.text(APPLIED_COPY)) as object),
    defaults: recordOf(featuresOfVersion(version)),
  };
  machine.write(APPLIED_COPY, JSON.stringify(copy), { mode: '600' });
}

async function succeeds(command: Command, world: SimWorld, file = loaded): Promise<void> {
  expect((await command(world, file)).outcome).toMatchObject({ result: 'succeeded', failed: [] });
}

const stepsFor = async (world: SimWorld, file = loaded) => (await planOn(world, file)).plan.steps.map(({ id }) => id);
const notices = ({ said }: SimWorld) => said.filter((line) => line.includes('has lost the defaults'));

describe('after kubewright 0.4.0 has applied its plan', () => {
  /** It knows the defaults up to 8, and does not touch the copies. */
  function lowered(from = deployed): SimWorld {
    const world = withRecord(copyWorld(from, cluster), { defaults: 8 });
    const worker = world.machine('w-1');
    worker.write(KUBELET_PATCH, withoutReservation(worker.text(KUBELET_PATCH)), { mode: '600' });
    return world;
  }

  it('the next plan reports the lost defaults, and restores them', async () => {
    const world = lowered();
    expect((await planOn(world, loaded)).json.changes).toMatchObject([{ field: 'spec.defaults' }]);
    expect(notices(world)).toEqual([expect.stringContaining('no-empty-etcd, reserved-resources')]);
    await succeeds(applyOn, world);
    expect(world.machine('w-1').text(KUBELET_CONFIG)).toContain('kubeReserved');
    expect([ownEntries(world), await stepsFor(world)]).toEqual([ownEntries(deployed), []]);
  });

  it('one control plane cannot hide the loss', async () => {
    const world = lowered();
    setCopy(world, 'cp-1', 8);
    await succeeds(applyOn, world);
    expect(recordIn(world)).toEqual(recordIn(deployed));
  });

  it('the loss holds up neither an upgrade nor a rollback', async () => {
    const [world, newer] = [lowered(), loadedOf(clusterOf({ ...plainEntry, version: '1.36.8' }))];
    await succeeds(applyOn, world, newer);
    expect(recordIn(world)).toEqual(recordIn(deployed));
    await succeeds(applyOn, withRecord(world, { defaults: 8 }));
    expect([recordIn(world), await stepsFor(world)]).toEqual([recordIn(deployed), []]);
  });
});

describe('a cluster with the first defaults', async () => {
  const older = copyWorld(deployed, cluster);
  makeOlder(older, cluster);
  settleWorld(older);
  await applyOn(older, loaded);

  it.each([
    ['one control plane', ['cp-2']],
    ['one control plane and a worker', ['cp-2', 'w-1']],
  ])('gets no default from %s', async (_who, liars) => {
    const world = copyWorld(older, cluster);
    for (const name of liars) {
      world.machine(name).write(APPLIED_COPY, deployed.machine('cp-2').text(APPLIED_COPY), { mode: '600' });
    }
    expect([await stepsFor(world), notices(world)]).toEqual([['cp-2/applied'], []]);
  });

  it('has lost nothing if its backup replaces a newer cluster, wherever the restore stops', async () => {
    const restore = restoreOn(backupOf(older, loaded, undefined, featuresOfVersion(1)));
    const start = (): SimWorld => Object.assign(copyWorld(deployed, cluster), { backup: older.cluster!.copy() });
    for (const last of ['cp-1/init', 'cluster/dns', 'cp-2/join', 'none']) {
      const world = start();
      const { planned } = await restore(world, loaded, {
        onRecord: ({ operator, records }) => {
          if (records.some((record) => record.type === 'step.finished' && record.step === last)) operator.kill();
        },
      });
      expect([...planned.plan.steps.map(({ id }) => id), 'none']).toContain(last);
      await restore(world, loaded);
      expect([last, await stepsFor(world), recordIn(world), notices(world)]).toEqual([last, [], recordIn(older), []]);
    }
  });
});

describe('the version of the writer', () => {
  it('is recorded with the settings, and does not count after an earlier version has written them', () => {
    expect(writerOf(deployed.cluster!)).toBe(OWN_VERSION);
    expect(writerOf(withRecord(copyWorld(deployed, cluster), { defaults: 8 }).cluster!)).toBeUndefined();
  });

  it.each([undefined, `99.0.0 ${ownEntries(deployed)['digest']}`])('is no reason for a step: %s', async (writer) => {
    const world = copyWorld(deployed, cluster);
    setOwnEntries(world, { 'written-by': writer });
    expect(await stepsFor(world)).toEqual([]);
  });
});

describe('with the record of a later kubewright', () => {
  const LATER = { defaults: 99, features: ['of-tomorrow'], format: 2, gateway: { class: 'new' } };
  const WRITER = { 'written-by': '9.1.0 f0' };
  const ALLOW = `newer-record=${cluster.wide.name}`;

  function changed(fields: object, entries: Record<string, string> = {}): DamagedCluster {
    const running = new DamagedCluster((entry) => ({ ...entry, kubelet: { maxPods: 50 } }));
    withRecord(running.world, fields, { ...WRITER, ...entries });
    return running;
  }

  it.each<[string, object, Record<string, string>?]>([
    ['version 99 of the defaults', { defaults: 99 }],
    ['the default of-tomorrow', { features: ['of-tomorrow'] }],
    ['the default (unreadable)', { features: ['\u001b[2J'] }],
    ['the default on-trial', {}, { 'tried-defaults': 'on-trial' }],
    ['the format 2 of the settings', { format: 2 }],
    ['the format Lease of the records of nodes', {}, { 'node-records': 'Lease' }],
  ])('apply needs --allow for %s', async (words, fields, entries) => {
    const running = changed(fields, entries);
    expect((await running.plan()).json.allow).toEqual([ALLOW]);
    expect(await running.apply(['newer-record=other'])).toMatchObject({
      done: [],
      next: expect.stringContaining(ALLOW),
      error: {
        code: 'refused',
        message: expect.stringContaining('kubewright 9.1.0'),
        details: [expect.stringContaining(words)],
      },
    });
  });

  it('apply --allow keeps all that it does not know, and then needs no flag for an empty plan', async () => {
    const running = changed(LATER, { 'tried-defaults': 'on-trial' });
    expect(await running.apply([ALLOW])).toMatchObject({ exitCode: 0 });
    expect(recordIn(running.world)).toMatchObject({ ...LATER, kubelet: { maxPods: 50 } });
    expect(ownEntries(running.world)['tried-defaults']).toBe('on-trial');
    const again = await running.apply();
    expect([again.error, again.done]).toEqual([undefined, []]);
  });

  it('a new field alone needs no flag, and stays', async () => {
    const running = changed({ gateway: LATER.gateway });
    expect(await running.apply()).toMatchObject({ exitCode: 0 });
    expect(recordIn(running.world)).toMatchObject({ gateway: LATER.gateway, kubelet: { maxPods: 50 } });
  });

  it('a repair needs no flag', async () => {
    const running = new DamagedCluster();
    const before = ownEntries(withRecord(running.world, LATER, WRITER));
    running.world.machine('cp-2').remove(manifestPath('kube-scheduler'));
    await running.apply();
    expect(running.world.machine('cp-2').has(manifestPath('kube-scheduler'))).toBe(true);
    expect(ownEntries(running.world)).toEqual(before);
  });

  it('a renewal and a recovery leave the record alone', async () => {
    const world = withRecord(copyWorld(deployed, cluster), LATER, WRITER);
    const before = ownEntries(world);
    world.deeds.push(...deployed.deeds);
    await succeeds(renewOn, world);
    world.dead = PLANES.slice(1);
    for (const name of world.dead) world.machine(name).cut();
    settleWorld(world);
    await succeeds(recoverOn, world);
    expect(ownEntries(world)).toEqual(before);
  });

  it('a restore needs no flag, also if it continues, and keeps the record', async () => {
    const source = withRecord(copyWorld(deployed, cluster), LATER, WRITER);
    const backup = backupOf(source, loaded, undefined, featuresOfVersion(99));
    const restore = restoreOn(() => {
      const { restoration, ...restoring } = backup();
      const settled = { ...restoration!, settings: recordIn(source) };
      return { ...restoring, restoration: settled, judge: async (snapshot) => ({ snapshot, restoration: settled }) };
    });
    const world = Object.assign(new SimWorld(cluster, new VirtualClock()), { backup: source.cluster!.copy() });
    await restore(world, loaded, {
      onRecord: ({ operator, records }) => {
        if (records.some((record) => record.type === 'step.finished' && record.step === 'cluster/dns')) operator.kill();
      },
    });
    expect(recordIn(world)).toMatchObject(LATER);
    const { planned, outcome } = await restore(world, loaded);
    expect([outcome?.result, (planned as { consentsNeeded?: unknown }).consentsNeeded]).toEqual(['succeeded', []]);
    expect(recordIn(world)).toMatchObject(LATER);
  });
});
