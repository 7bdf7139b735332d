import { backupManifestJson, type BackupFileJson } from '../../../../contract/backup.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { CLUSTER_CA } from '../../../../facts/kubernetes-paths.ts';
import { toHostId } from '../../../../plan/plan.ts';
import type { OnProgress } from '../../../../util/progress.ts';
import { BACKUP_TIMEOUT_MS } from '../../facts/backup-shell.ts';
import { sendSnapshot } from '../../../../shell/snapshot-shell.ts';
import { sha256 } from '../../../../util/sha256.ts';
import { SNAPSHOT_LIMIT_BYTES, SNAPSHOT_PATH, archived } from '../back-up-cluster.ts';
import { BackupContent } from '../backup-content.ts';
import { keysOfSnapshot, snapshotsOn } from '../node-snapshots.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import type { Fleet } from '../../../../app/fleet/fleet.ts';
import { openContent, type OpenedBackup } from './open-backup.ts';

const ADDRESS = /^([a-z0-9][a-z0-9.-]*):([\w.-]+)$/;

/**
 * Whether this is `NODE:NAME`, a snapshot on a control plane. A file with such a name can be written as `./NODE:NAME`.
 */
export const isSnapshotName = (place: string): boolean => ADDRESS.test(place);

export interface OpenSnapshotRequest {
  /** `NODE:NAME`, as `backup list` prints it. */
  readonly name: string;
  readonly loaded: LoadedCluster;
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/**
 * Reads a snapshot and its keys from a control plane, and checks them like a backup.
 * The same snapshot always gives the same backup, so that an interrupted restore continues.
 */
export async function openSnapshot({
  name,
  loaded,
  fleet,
  signal,
  onProgress,
}: OpenSnapshotRequest): Promise<OpenedBackup> {
  const node = ADDRESS.exec(name)?.[1] ?? '';
  const host = fleet.get(toHostId(node));
  if (host === undefined)
    throw new AppError('usage', `${name} names no machine of ${loaded.path}`, {
      hint: 'kubewright backup list prints the names of all snapshots. For a file, write ./FILE',
    });
  const all = await snapshotsOn(host, signal);
  const found = all.find((snapshot) => snapshot.name === name);
  if (found === undefined)
    throw new AppError('usage', `there is no snapshot ${name}`, {
      hint: 'name one that kubewright backup list prints',
      details: all.map((snapshot) => snapshot.name),
    });
  onProgress(`reading ${found.path} on ${node}`);
  const keys = await keysOfSnapshot(host, found, signal);
  const small = keys.map(archived);
  await using download = await host.download(sendSnapshot(found.path), {
    signal,
    timeoutMs: BACKUP_TIMEOUT_MS,
    limitBytes: SNAPSHOT_LIMIT_BYTES,
  });
  const snapshot: BackupFileJson = { path: SNAPSHOT_PATH, sizeBytes: download.sizeBytes, sha256: download.sha256 };
  const manifest = backupManifestJson({
    cluster: loaded.cluster.wide.name,
    time: found.time,
    // The objects in the snapshot show the version.
    kubernetes: '0.0.0',
    authority: sha256(keys.find(({ source }) => source === CLUSTER_CA)?.bytes ?? ''),
    etcd: { node, version: '', clusterId: '', revision: 0, keys: 0, hash: 0, compactRevision: 0 },
    files: [
      ...small.map(({ path, bytes, source }): BackupFileJson => ({
        path,
        sizeBytes: bytes.length,
        sha256: sha256(bytes),
        ...(source !== undefined && { source }),
      })),
      snapshot,
    ],
  });
  const content = new BackupContent();
  return await openContent({ path: name, signal }, content, async () => {
    await content.begin(manifest);
    for (const [index, { bytes }] of small.entries()) await content.add(manifest.files[index] ?? snapshot, bytes);
    for await (const chunk of download.bytes()) await content.add(snapshot, chunk);
    return manifest;
  });
}
