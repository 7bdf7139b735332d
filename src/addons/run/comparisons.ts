import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256 } from '../../util/sha256.ts';
import { writeWhole } from '../../app/files/write-whole.ts';
import { ONLY_SETTINGS, type AddonStatus } from './addon-status.ts';

const SUFFIXES = { suspicion: '', apiSuspicion: '-apis' } as const;
type Topic = keyof typeof SUFFIXES;

/** One file for each topic of each add-on of each cluster. */
const fileOf = (folder: string, { inputs, record }: AddonStatus, topic: Topic): string =>
  join(folder, sha256(`${inputs.entry.name} ${record?.objects[0]?.uid ?? ''}`) + SUFFIXES[topic]);

/** Whether an earlier plan has had the same suspicion, and has found no difference. */
export async function wasCompared(folder: string | undefined, status: AddonStatus, topic: Topic): Promise<boolean> {
  if (folder === undefined || status[topic] === undefined) return false;
  return (await readFile(fileOf(folder, status, topic), 'utf8').catch(() => undefined)) === status[topic];
}

/** A suspect add-on is current if an earlier plan has found no difference in the same versions of its objects. */
export async function afterComparison(folder: string | undefined, status: AddonStatus): Promise<AddonStatus> {
  const isCleared = await wasCompared(folder, status, 'suspicion');
  return isCleared ? { ...status, state: 'current', why: ONLY_SETTINGS } : status;
}

/** Notes that an add-on is as the file has it. If that fails, the next plan only compares it again. */
export async function rememberComparison(folder: string | undefined, status: AddonStatus): Promise<void> {
  const topics: readonly Topic[] = status.state === 'suspect' ? ['suspicion', 'apiSuspicion'] : ['apiSuspicion'];
  for (const topic of topics) {
    const digest = status[topic];
    if (folder === undefined || digest === undefined) continue;
    await mkdir(folder, { recursive: true, mode: 0o700 })
      .then(() => writeWhole(fileOf(folder, status, topic), digest, { mode: 0o600, replace: true }))
      .catch(() => undefined);
  }
}
