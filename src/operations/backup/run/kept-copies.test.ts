import { expect, it, vi } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, resetOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { powerUp } from '../../../sim/mishaps.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { goOn } from '../../../sim/testing/go-on.ts';
import { backupOf } from '../testing/backup-of.ts';
import { recoverOn, restoreOn } from '../testing/simulated-commands.ts';

vi.setConfig({ testTimeout: 120_000 });
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const restored = new SimWorld(cluster, new VirtualClock());
await applyOn(restored, loaded);
restored.backup = restored.cluster!.copy();
await restoreOn(backupOf(restored, loaded))(restored, loaded);

const copiesOn = (world: SimWorld, name: string): readonly string[] => world.machine(name).ledger.secretCopies ?? [];
const [KEPT = ''] = copiesOn(restored, 'cp-3');
const LISTED = `kubewright deletes these copies of secrets on cp-3: ${KEPT}`;

const others = plainEntry.nodes.filter(({ name }) => name !== 'cp-3');
const own = plainEntry.nodes.find(({ name }) => name === 'cp-3')!;
const withNodes = (...nodes: typeof plainEntry.nodes): LoadedCluster => loadedOf(clusterOf({ ...plainEntry, nodes }));

it('a restore and its joins keep the old data', () => expect(KEPT).toContain('/kept/before-restore-'));

it.each<readonly [string, (world: SimWorld) => Promise<{ readonly outcome?: unknown }>]>([
  ['a removal', (world) => applyOn(world, withNodes(...others))],
  ['a change of role', (world) => applyOn(world, withNodes(...others, { ...own, role: 'worker' }))],
  ['a reset', (world) => resetOn(world, loaded)],
])('%s lists and deletes the kept copies of a control plane', async (_name, command) => {
  const world = copyWorld(restored, cluster);
  expect((await command(world)).outcome).toMatchObject({ result: 'succeeded' });
  expect(copiesOn(world, 'cp-3')).toEqual([]);
  expect(world.said).toContain(LISTED);
  expect(world.said.join('\n')).not.toContain('still has');
});

it('a reset deletes the copies that an earlier reset has left', async () => {
  const world = copyWorld(restored, cluster);
  await resetOn(world, loaded);
  world.machine('cp-3').ledger = { ...world.machine('cp-3').ledger, secretCopies: [KEPT] };
  expect((await resetOn(world, loaded)).planned.plan.steps.map(({ id }) => id)).toEqual(['cp-3/reset']);
  expect(copiesOn(world, 'cp-3')).toEqual([]);
});

it('control planes that return after a recovery keep their copies', async () => {
  const world = copyWorld(restored, cluster);
  world.dead = ['cp-2', 'cp-3'];
  for (const name of world.dead) world.machine(name).cut();
  settleWorld(world);
  await recoverOn(world, loaded);
  expect(world.said.join('\n')).toMatch(/cp-3 still has the CA keys.* rotate ca, rotate sa-key and rotate encryption/);
  world.dead = [];
  powerUp(world);
  await goOn(world, loaded);
  expect(world.cluster?.members).toHaveLength(3);
  expect([copiesOn(world, 'cp-1').length, copiesOn(world, 'cp-3')]).toEqual([2, [KEPT]]);
});

it.each([
  ['cp-3', /cp-3 still has the CA keys.* run kubewright rotate ca, rotate sa-key and rotate encryption-key/],
  ['w-1', /w-1 still has the key of its kubelet.* run kubewright rotate ca$/m],
])('the removal of the dead node %s names its keys and their rotation', async (dead, line) => {
  const world = copyWorld(restored, cluster);
  world.machine(dead).cut();
  world.dead = [dead];
  settleWorld(world);
  await applyOn(world, withNodes(...plainEntry.nodes.filter(({ name }) => name !== dead)));
  expect(world.said.join('\n')).toMatch(line);
});
