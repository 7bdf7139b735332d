import { expect, it, test, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { ENCRYPTION_CONFIG } from '../../../shell/remote-paths.ts';
import { applyOn, loadedOf } from '../../../sim/deployment.ts';
import { rotateOn } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';

vi.setConfig({ testTimeout: 240_000 });

const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);
const world = (change: (world: SimWorld) => void): SimWorld => {
  const copy = copyWorld(deployed, cluster);
  change(copy);
  return copy;
};

test.each<[string, SimWorld, object]>([
  [
    'a control plane that is away',
    world((it) => it.machine('cp-2').cut()),
    { code: 'host-unreachable', message: expect.stringContaining('cp-2 could not be checked') },
  ],
  [
    'a cluster that does not encrypt',
    world((it) => it.machines.forEach((machine) => machine.remove(ENCRYPTION_CONFIG))),
    { code: 'refused', message: expect.stringContaining('without encryption of Secrets') },
  ],
  ['machines without a cluster', new SimWorld(cluster, new VirtualClock()), { code: 'cluster-unreachable' }],
  [
    'a file that others wrote',
    world((it) => it.machine('cp-3').write(ENCRYPTION_CONFIG, '{}')),
    { code: 'refused', message: expect.stringContaining('cp-3 has none that kubewright wrote') },
  ],
])('%s: refused, and the next step is named', async (_what, it, error) => {
  await expect(rotateOn(it, loaded)).rejects.toMatchObject({ ...error, hint: expect.stringMatching(/./) });
});

it('refuses while the cluster has a control plane that the file lacks', async () => {
  const smaller = loadedOf(clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => name !== 'cp-3') }));
  await expect(
    rotateOn(
      world(() => undefined),
      smaller,
    ),
  ).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringContaining('the cluster file lacks the control plane cp-3'),
  });
});

const MIB = 1024 ** 2;

/** `answer` is what the measurement of the Secrets prints. */
function filled(usedMiB: number, answer: string, quotaMiB = 2048): SimWorld {
  return world((it) => {
    const database = { sizeBytes: quotaMiB * MIB, usedBytes: usedMiB * MIB, quotaBytes: quotaMiB * MIB };
    it.cluster!.members = it.cluster!.members.map((member) => ({ ...member, database }));
    it.secretsSize = answer;
  });
}

it('refuses before any change if the Secrets do not fit twice into etcd, and names a quota that is enough', async () => {
  const full = filled(1300, `size ${800 * MIB}`);
  const before = full.machine('cp-1').text(ENCRYPTION_CONFIG);
  await expect(rotateOn(full, loaded)).rejects.toMatchObject({
    code: 'refused',
    details: [expect.stringContaining('1300 MiB of at most 2048 MiB'), expect.stringContaining('800 MiB more')],
    hint: expect.stringContaining(`quota-backend-bytes to "${3072 * MIB}"`),
  });
  expect(full.machine('cp-1').text(ENCRYPTION_CONFIG)).toBe(before);
});

it.each([
  ['its file has free pages', filled(1000, `size ${9000 * MIB}`)],
  ['the Secrets are a small part', filled(1900, `size ${100 * MIB}`)],
  ['its quota is higher', filled(1300, `size ${800 * MIB}`, 3072)],
  ['the Secrets cannot be measured', filled(1900, '')],
])('rotates in a large etcd if %s', async (_what, large) => {
  const before = large.machine('cp-1').text(ENCRYPTION_CONFIG);
  await rotateOn(large, loaded);
  expect(large.machine('cp-1').text(ENCRYPTION_CONFIG)).not.toBe(before);
});
