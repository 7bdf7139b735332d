import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { FILE_FLAGS, FILE_FOLDERS, type ControlPlaneFileKey } from '../../../../model/control-plane-files.ts';
import { heldConfiguration } from '../../../../planners/changes/cluster-record.ts';
import { heldFlags } from '../../../../planners/changes/component-changes.ts';
import { readFiles, type ReadFile } from '../../../../spec/files/read-files.ts';
import type { PlanContext } from '../../../../app/deploy/plan-context.ts';
import { notWritten } from '../../../../app/files/not-written.ts';
import { controlPlaneText, readControlPlaneFile } from '../../../../app/files/read-control-plane-file.ts';
import { writeWhole } from '../../../../app/files/write-whole.ts';
import { boardOf } from './fit-to-file.ts';
import type { OpenedBackup } from './open-backup.ts';

/** A backup must not choose any other name on the workstation. */
const NAME_WITH_DIGEST = /^[a-z0-9-]+-[0-9a-f]{16}\.(yaml|crt|secret)$/;
const [PRIVATE_FILE, PRIVATE_FOLDER] = [0o600, 0o700];

interface UploadedFiles {
  /** Prefers the file of the workstation. */
  readonly read: ReadFile;
  /**
   * Names the files that `read` took from the backup.
   * If the plan will run, it also writes them, because every later `apply` needs them.
   */
  readonly unpack: (context: Pick<PlanContext, 'purpose' | 'onProgress'>) => Promise<void>;
}

/**
 * Supplies the files of `spec.controlPlane.files` that the workstation has lost,
 * from a backup that a control plane has uploaded.
 */
export function uploadedFiles(backup: OpenedBackup): UploadedFiles {
  const taken = new Map<string, string>();
  const take = (path: string, key: ControlPlaneFileKey): void => {
    const [named, ...referred] = filesOfKey(backup, key);
    // The named file is written last, so the next run takes all of them again if this one ends in between.
    for (const [name, text] of referred)
      if (!existsSync(join(dirname(path), name))) taken.set(join(dirname(path), name), text);
    if (named !== undefined) taken.set(path, named[1]);
  };
  return {
    read: (path, key) => {
      if (key !== undefined && !existsSync(path)) take(path, key);
      const text = taken.get(path);
      return text === undefined ? readControlPlaneFile(path) : controlPlaneText(Buffer.from(text));
    },
    unpack: async ({ purpose, onProgress }) => {
      for (const [path, text] of taken) {
        if (purpose.kind === 'run') await write(path, text);
        onProgress(
          `${path} is missing, so the restore ${purpose.kind === 'run' ? 'has unpacked' : 'will unpack'} it from the backup`,
        );
      }
      taken.clear();
    },
  };
}

/**
 * The file that the cluster in the backup used for a key, and then all that it refers to, by their names. Empty unless
 * all are in the backup: a reference to another file of the workstation would send that one to the control planes.
 */
function filesOfKey(
  backup: OpenedBackup,
  key: ControlPlaneFileKey,
): readonly (readonly [name: string, text: string])[] {
  const { component, flag } = FILE_FLAGS[key];
  const used = heldFlags(heldConfiguration(boardOf(backup)) ?? {})[component].find(({ name }) => name === flag)?.value;
  if (typeof used !== 'string') return [];
  // No relative path can leave a folder with an unknown name and come back.
  const folder = `/${randomUUID()}`;
  const read: ReadFile = (path) => {
    const name = basename(path);
    const entry = backup.manifest.files.find(({ source }) => source === `${FILE_FOLDERS[component]}/${name}`);
    const bytes =
      entry !== undefined && dirname(path) === folder && NAME_WITH_DIGEST.test(name)
        ? backup.files.get(entry.path)
        : undefined;
    return bytes === undefined ? { why: 'it is not in the backup' } : controlPlaneText(bytes);
  };
  const { sources, findings } = readFiles({
    cluster: backup.manifest.cluster,
    named: { [key]: basename(used) },
    absolute: (name) => join(folder, name),
    read,
  });
  return findings.length > 0 ? [] : [...sources.originals].map(([path, text]) => [basename(path), text]);
}

async function write(path: string, text: string): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true, mode: PRIVATE_FOLDER });
    await writeWhole(path, text, { mode: PRIVATE_FILE, replace: false });
  } catch (cause) {
    throw notWritten('a file of the backup', path, cause);
  }
}
