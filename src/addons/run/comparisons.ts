import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256 } from '../../util/sha256.ts';
import { writeWhole } from '../../app/files/write-whole.ts';
import { ONLY_SETTINGS, type AddonStatus } from './addon-status.ts';

/** One file for each add-on of each cluster. */
const fileOf = (folder: string, { inputs, record }: AddonStatus): string =>
  join(folder, sha256(`${inputs.entry.name} ${record?.objects[0]?.uid ?? ''}`));

/** A suspect add-on is current if an earlier plan has found no difference in the same versions of its objects. */
export async function afterComparison(folder: string | undefined, addonStatus: AddonStatus): Promise<AddonStatus> {
  if (folder === undefined || addonStatus.suspicion === undefined) return addonStatus;
  const cleared = await readFile(fileOf(folder, addonStatus), 'utf8').catch(() => undefined);
  return cleared === addonStatus.suspicion ? { ...addonStatus, state: 'current', why: ONLY_SETTINGS } : addonStatus;
}

/** Notes that a suspect add-on is as the file has it. If that fails, the next plan only compares it again. */
export async function rememberComparison(folder: string | undefined, addonStatus: AddonStatus): Promise<void> {
  const { state, suspicion } = addonStatus;
  if (folder === undefined || state !== 'suspect' || suspicion === undefined) return;
  await mkdir(folder, { recursive: true, mode: 0o700 })
    .then(() => writeWhole(fileOf(folder, addonStatus), suspicion, { mode: 0o600, replace: true }))
    .catch(() => undefined);
}
