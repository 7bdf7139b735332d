import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupManifestJson } from '../../../../contract/backup.ts';
import type { OnProgress } from '../../../../util/progress.ts';
import { sha256 } from '../../../../util/sha256.ts';
import { readIdentities } from '../age.ts';
import { BackupContent } from '../backup-content.ts';
import { readBackup, unfit } from '../read-backup.ts';
import { readBackupObjects, type BackupObjects } from './backup-objects.ts';
import { sealSnapshot, type SealedSnapshot } from './seal-snapshot.ts';

/** A checked backup that can be restored. Disposing removes the snapshot from this workstation. */
export interface OpenedBackup extends AsyncDisposable {
  readonly path: string;
  readonly manifest: BackupManifestJson;
  /** Digest of the manifest. It identifies the backup. */
  readonly id: string;
  /** All files except the snapshot, by their paths in the archive. */
  readonly files: ReadonlyMap<string, Buffer>;
  readonly objects: BackupObjects;
  readonly snapshot: SealedSnapshot;
  /** Of the snapshot before it was compressed. */
  readonly snapshotBytes: number;
}

export interface OpenBackupRequest {
  readonly path: string;
  /** File with secret keys of age. */
  readonly identity: string;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/**
 * Decrypts a backup and checks everything in it. Opens no connection. Throws `backup-unfit` if it cannot be restored.
 */
export async function openBackup({ path, identity, signal, onProgress }: OpenBackupRequest): Promise<OpenedBackup> {
  const content = new BackupContent();
  return openContent({ path, signal }, content, async () => {
    const decrypter = await readIdentities(identity, signal);
    onProgress(`decrypting ${path}`);
    return readBackup({
      path,
      decrypter,
      signal,
      onManifest: (first) => content.begin(first),
      sink: (file, chunk) => content.add(file, chunk),
    });
  });
}

/** Fills the content of a backup and checks it. If anything fails, nothing of it stays on this workstation. */
export async function openContent(
  from: Pick<OpenedBackup, 'path'> & { readonly signal: AbortSignal },
  content: BackupContent,
  fill: () => Promise<BackupManifestJson>,
): Promise<OpenedBackup> {
  try {
    return {
      ...(await checked(from, content, await fill())),
      [Symbol.asyncDispose]: () => content[Symbol.asyncDispose](),
    };
  } catch (cause) {
    await content[Symbol.asyncDispose]();
    throw cause;
  }
}

async function checked(
  { path, signal }: Parameters<typeof openContent>[0],
  content: BackupContent,
  manifest: BackupManifestJson,
): Promise<Omit<OpenedBackup, keyof AsyncDisposable>> {
  const problem = content.problem();
  const { files, snapshot: stored } = content;
  if (problem !== undefined || stored === undefined) throw unfit(path, problem ?? 'it has no snapshot of etcd');
  // The sealed snapshot is only as secret as this key.
  const secret = files.get('pki/ca.key');
  if (secret === undefined) throw unfit(path, 'it lacks pki/ca.key');
  const objects = await readBackupObjects(stored.path, signal).catch((cause: unknown) => {
    if (signal.aborted || (cause instanceof Error && 'syscall' in cause)) throw cause;
    throw unfit(
      path,
      `its snapshot of etcd cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`,
      undefined,
      cause,
    );
  });
  const id = sha256(JSON.stringify(manifest));
  const { size: snapshotBytes } = await stat(stored.path);
  const snapshot = await sealSnapshot(
    stored.path,
    join(stored.folder, 'snapshot.sealed'),
    { backup: id, secret },
    signal,
  );
  await rm(stored.path);
  return { path, manifest, id, files, objects, snapshot, snapshotBytes };
}
