import { backupCheckJson, type BackupCheckJson } from '../../../contract/backup.ts';
import { readIdentities } from './age.ts';
import { BackupContent } from './backup-content.ts';
import { readBackup, unfit } from './read-backup.ts';
import { findEtcd, type EtcdSearch } from './find-etcd.ts';
import { trySnapshot } from './try-snapshot.ts';
import { lackedVolumes } from './lacked-volumes.ts';
import { readBackupObjects } from './restore/backup-objects.ts';

export interface VerifyBackupRequest extends EtcdSearch {
  readonly path: string;
  /** File with secret keys of age. */
  readonly identity: string;
  readonly findPrograms?: typeof findEtcd;
}

/**
 * Decrypts a backup and checks everything in it. Needs no cluster. Throws `backup-unfit` if it could not be restored.
 */
export async function verifyBackup({
  path,
  identity,
  source,
  signal,
  onProgress,
  findPrograms = findEtcd,
}: VerifyBackupRequest): Promise<BackupCheckJson> {
  const decrypter = await readIdentities(identity, signal);
  await using content = new BackupContent('whole');
  onProgress(`decrypting ${path}`);
  const manifest = await readBackup({
    path,
    decrypter,
    signal,
    onManifest: (read) => content.begin(read),
    sink: (file, chunk) => content.add(file, chunk),
  });
  const problem = content.problem();
  const { snapshot } = content;
  if (problem !== undefined || snapshot === undefined) throw unfit(path, problem ?? 'it has no snapshot of etcd');
  const { unchecked, ...volumes } = await volumesIn(snapshot.path, signal);
  const programs = await findPrograms(manifest.kubernetes, { source, signal, onProgress });
  const checked = ['the digest of every file', 'the digest of the snapshot', 'the keys of the CAs'];
  const { apiVersion: _version, kind: _kind, files: _files, ...facts } = manifest;
  if (programs === undefined) {
    const why =
      'the cache has no etcd for this workstation. Add --source upstream to download it, or --source go to build it';
    return backupCheckJson({
      path,
      ...facts,
      ...volumes,
      checked,
      unchecked: [{ what: 'whether etcd starts with the snapshot', why }, ...unchecked],
    });
  }
  onProgress('restoring the snapshot into a new etcd on this workstation');
  const differences = await trySnapshot({
    programs,
    folder: snapshot.folder,
    snapshot: snapshot.path,
    expected: manifest.etcd,
    signal,
  });
  if (differences.length > 0) throw unfit(path, differences.join('; '));
  return backupCheckJson({
    path,
    ...facts,
    ...volumes,
    checked: [...checked, 'the keys in an etcd that started with the snapshot'],
    unchecked,
  });
}

/** Reads the snapshot itself, so that it works for backups of any version and for uploads of control planes. */
async function volumesIn(
  snapshot: string,
  signal: AbortSignal,
): Promise<Pick<BackupCheckJson, 'volumes' | 'unchecked'>> {
  try {
    return { volumes: lackedVolumes((await readBackupObjects(snapshot, signal)).volumes), unchecked: [] };
  } catch (error) {
    if (signal.aborted || !(error instanceof Error)) throw error;
    return {
      unchecked: [{ what: 'which volumes lack their data', why: `the snapshot cannot be read: ${error.message}` }],
    };
  }
}
