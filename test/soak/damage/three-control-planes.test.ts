import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { inSeededOrder, listDamages } from '../../lab-support/damage/list-damages.ts';
import { meetDamages } from '../../lab-support/damage/meet-damages.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { codeOfSavedCluster, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';

const SEED = process.env['KUBEWRIGHT_TEST_SEED'] ?? '1';
const COUNT = 30;
const DEADLINE_MS = 3 * 3_600_000;

const clusterFile = join(scratchDirectory(), 'cluster.yaml');

afterAll(stopSavedCluster);

it(`repairs ${COUNT} damages of the seed ${SEED} by following next:`, { timeout: DEADLINE_MS }, async () => {
  const machines = await startSavedCluster(clusterFile);
  const healthy = await mustKubewright(['verify', '-f', clusterFile]);
  const damages = inSeededOrder(await listDamages(machines), SEED);
  const folder = join(tmpdir(), `kubewright-damages-${SEED}-${(await codeOfSavedCluster()).slice(0, 12)}`);
  const tried = await meetDamages({ machines, clusterFile }, { damages, count: COUNT, folder });
  expect(
    tried.filter(({ result, faults }) => result === 'failed' || faults.length > 0),
    folder,
  ).toEqual([]);
  expect(tried.filter(({ result }) => result === 'repaired').length).toBeGreaterThanOrEqual(COUNT - 2);
  const seconds = tried.map(({ reportSeconds }) => reportSeconds).toSorted((a, b) => a - b);
  expect(seconds[COUNT / 2]).toBeLessThanOrEqual(3 * healthy.seconds);
});
