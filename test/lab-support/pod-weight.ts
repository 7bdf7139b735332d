import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readHierarchies } from '../../src/lab/cgroup-hierarchies.ts';
import { cgroupName } from '../../src/lab/lab-names.ts';
import { machinesOf } from './test-lab.ts';

/** As much as 16 threads. The kubelet gives the pods as much as two. */
const SHARES = 16 * 1024;
const EVERY_MS = 1000;

/**
 * Gives the pods of a lab more of their machine's processor time, until this process ends. All machines share the
 * host's few cores, so the import of an image on one of them would otherwise hold its pods up for seconds, and a client
 * would count that as a fault of the cluster. Does nothing with cgroup v2, where threads have no weight of their own.
 */
export async function favourPods(lab: string): Promise<void> {
  const hierarchy = (await readHierarchies()).find(({ controllers }) => controllers.includes('cpu'));
  if (hierarchy === undefined) return;
  const files = (await machinesOf(lab)).map((machine) =>
    join(hierarchy.mountPoint, cgroupName(machine), 'kubepods.slice/cpu.shares'),
  );
  // A kubelet sets the value when it starts. The file is missing while a machine is off or has no kubelet.
  setInterval(
    () => void Promise.allSettled(files.map((file) => writeFile(file, String(SHARES), { flag: 'r+' }))),
    EVERY_MS,
  ).unref();
}
