import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { components } from '../../../src/catalogue/components.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { writeClusterFile } from '../../lab-support/test-lab.ts';

/** The first plan builds it. */
const OTHER = '1.5.4';
/** A container that restarts gets another ID. */
const RUNNING = 'systemctl show -p InvocationID containerd kubelet; crictl ps -q';

const directory = scratchDirectory();
const file = join(directory, 'cluster.yaml');
afterAll(stopSavedCluster);

it('runc goes to another release and back, and no pod restarts', async () => {
  const machines = await startSavedCluster(file);
  const onAll = async (shell: string): Promise<string[]> =>
    (await Promise.all(machines.map((machine) => read(machine, shell)))).join('').trim().split('\n');
  const name = (runcVersion: string) => writeClusterFile(SAVED_LAB.name, file, {}, { containerd: { runcVersion } });
  const plan = async () => JSON.parse((await kubewright(['plan', '-f', file, '-o', 'json'])).stdout) as PlanJson;
  const lock = (): unknown => JSON.parse(readFileSync(join(directory, 'cluster.lock'), 'utf8'));
  const firstLock = lock();
  await name(OTHER);
  // The load of the build must not count as the cause of a restart.
  expect((await plan()).steps[0]?.id).toBe('w-1/prepare');
  const before = await onAll(RUNNING);

  for (const version of [OTHER, components.runc]) {
    await name(version);
    await mustKubewright(['apply', '--yes', '-f', file]);
    expect(await onAll('runc --version | sed -n 1p')).toEqual(machines.map(() => `runc version ${version}`));
    expect(await onAll(RUNNING)).toEqual(expect.arrayContaining(before));
    expect((await plan()).steps).toEqual([]);
  }
  expect(lock()).toEqual(firstLock);
});
