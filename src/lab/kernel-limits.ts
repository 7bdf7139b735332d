import { readFile, writeFile } from 'node:fs/promises';
import type { LabRun } from './lab-lock.ts';

/**
 * Kernel limits that all machines on a host share, because they apply per user and all machines run as root. Three or
 * four machines with Kubernetes use up the defaults for one machine (128 instances). systemd then fails at boot with
 * "Too many open files".
 */
const LEAST = { 'fs.inotify.max_user_instances': 8192, 'fs.inotify.max_user_watches': 1_048_576 } as const;

/**
 * Raises limits that are too low and reports it. Never lowers any. The values stay until the next boot of this host.
 */
export async function raiseKernelLimits(run: LabRun): Promise<void> {
  for (const [name, least] of Object.entries(LEAST)) {
    const path = `/proc/sys/${name.replaceAll('.', '/')}`;
    const now = Number(await readFile(path, 'utf8'));
    if (now >= least) continue;
    await writeFile(path, String(least));
    run.onProgress?.({ message: `raised ${name} of this host from ${now} to ${least}, because lab machines share it` });
  }
}
