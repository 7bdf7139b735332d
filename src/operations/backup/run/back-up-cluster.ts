import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { lookForLock } from '../../../app/files/lock-file.ts';
import { nodeListFiles } from '../../../app/files/node-list.ts';
import { notWritten } from '../../../app/files/not-written.ts';
import { readBoundedBytes } from '../../../app/files/read-bounded-file.ts';
import { askNode } from '../../../app/fleet/ask-node.ts';
import type { Fleet } from '../../../app/fleet/fleet.ts';
import { unseenFact } from '../../../app/look/unseen-fact.ts';
import { bytesContent, tarContent, type SizedContent, type TarEntry } from '../../../artifacts/tar.ts';
import {
  backupJson,
  backupManifestJson,
  type BackupFileJson,
  type BackupJson,
  type BackupManifestJson,
} from '../../../contract/backup.ts';
import { AppError } from '../../../errors/app-error.ts';
import { comparableOf, divergenceOf, type MemberHash, HASHES_QUESTION } from '../../../facts/damage/member-hashes.ts';
import { PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import type { Download, Host } from '../../../hosts/host.ts';
import { toHostId } from '../../../plan/plan.ts';
import { controlPlanesOf, expectedOf } from '../../../rules/verify/expected-cluster.ts';
import { INPUT_LIMITS } from '../../../util/input-limits.ts';
import type { OnProgress } from '../../../util/progress.ts';
import { sha256 } from '../../../util/sha256.ts';
import { BACKUP_TIMEOUT_MS, DOWNLOAD_SNAPSHOT } from '../facts/backup-shell.ts';
import { encrypted } from './age.ts';
import { backedUpFiles } from './backed-up-files.ts';
import { chooseMember, evictionWarning, type SeenMember } from './choose-member.ts';
import { areSameFiles, readKeyFiles, type KeyFile } from './read-key-files.ts';
import { readMembers, readRevision, readVolumes, type RevisionSeen } from './read-members.ts';
import { isS3Address, s3PlaceOf } from './s3-store.ts';
import { uploadToS3 } from './s3-upload.ts';
import { lackedVolumes } from './lacked-volumes.ts';

export const MANIFEST_PATH = 'manifest.json';
export const SNAPSHOT_PATH = 'etcd/snapshot.db';
/** The largest file that the archive can hold. etcd recommends at most this size for its database. */
export const SNAPSHOT_LIMIT_BYTES = 8 * 1024 ** 3 - 1;
const ONLY_OWN = 0o600;

export interface BackupRequest {
  readonly loaded: LoadedCluster;
  readonly fleet: Fleet;
  /** Folder for the backup, created if it does not exist, or `s3://BUCKET/FOLDER`. */
  readonly directory: string;
  /** Public keys of age. */
  readonly recipients: readonly string[];
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/**
 * Writes a backup of the cluster: a snapshot of etcd, the keys, and the cluster file.
 * Everything goes through memory and is encrypted before it reaches a file. Changes nothing on the nodes.
 */
export async function backUpCluster({
  loaded,
  fleet,
  directory,
  recipients,
  signal,
  onProgress,
}: BackupRequest): Promise<BackupJson> {
  const remote = isS3Address(directory) ? s3PlaceOf(directory) : undefined;
  const member = await findSource({ loaded, fleet, signal, onProgress });
  const host = hostOf(member, fleet);
  const warning = evictionWarning(member);
  if (warning !== undefined) onProgress(warning, 'warning');
  onProgress(`taking a snapshot of etcd on ${member.node}`);
  const keys = await readKeyFiles(host, signal);
  const seen = await readRevision(host, member.revision, signal);
  // A backup without this list is much better than none.
  const volumes = await readVolumes(host, member.revision, signal).then(lackedVolumes, (error: unknown) => {
    if (signal.aborted) throw error;
    onProgress('the backup lacks the data of all PersistentVolumes, and etcd did not list them', 'warning');
    return undefined;
  });
  await using snapshot = await host.download(DOWNLOAD_SNAPSHOT, {
    signal,
    timeoutMs: BACKUP_TIMEOUT_MS,
    limitBytes: SNAPSHOT_LIMIT_BYTES,
  });
  await expectSameKeys(host, keys, signal);
  if (loaded.cluster.fileSources === 'unread')
    onProgress(
      'the backup lacks the files of spec.controlPlane.files, because they are missing or wrong. kubewright plan shows why',
    );
  const { companyCa } = loaded.cluster.wide;
  if (companyCa !== undefined && companyCa.chain === undefined)
    onProgress(
      'the certificate of spec.controlPlane.ca is missing or wrong, and a restore needs it. kubewright plan shows why',
    );
  const ofAddons = [...(await backedUpFiles(loaded.cluster.addonSpecs ?? [], loaded.path, onProgress))].map(
    ([path, bytes]) => ({ path, bytes }),
  );
  const files = [...(await clusterFiles(loaded)), ...ofAddons, ...namedFiles(loaded), ...keys.map(archived)];
  const manifest = manifestOf(loaded, { member, seen, snapshot, files });
  const name = `${manifest.cluster}-${manifest.time.slice(0, 19).replaceAll(':', '')}Z.tar.age`;
  const path = remote === undefined ? join(directory, name) : `${directory.replace(/\/+$/, '')}/${name}`;
  const content = await encrypted(recipients, archiveOf(manifest, files, snapshot));
  const sizeBytes =
    remote === undefined
      ? await writeBackup(path, { content, signal })
      : await uploadToS3(remote, name, content, signal);
  const { apiVersion: _version, kind: _kind, files: _files, ...facts } = manifest;
  return backupJson({ path, sizeBytes, ...facts, ...(volumes !== undefined && { volumes }) });
}

async function findSource({
  loaded,
  fleet,
  ...asking
}: Omit<BackupRequest, 'directory' | 'recipients'>): Promise<SeenMember> {
  const controlPlanes = controlPlanesOf(expectedOf(loaded.cluster));
  const hosts = controlPlanes.flatMap(({ name }) => fleet.get(toHostId(name)) ?? []);
  const { members, silent } = await readMembers(hosts, asking.signal);
  const host = hostOf(chooseMember(members, silent), fleet);
  return chooseMember(await agreeingMembers(members, { ...asking, controlPlanes, host }), silent);
}

function hostOf({ node }: SeenMember, fleet: Fleet): Host {
  const host = fleet.get(toHostId(node));
  if (host === undefined) throw new Error(`${node} is not in the fleet`);
  return host;
}

/** Secrets in the snapshot may need a key that a rotation has removed meanwhile. */
async function expectSameKeys(host: Host, keys: readonly KeyFile[], signal: AbortSignal): Promise<void> {
  if (areSameFiles(keys, await readKeyFiles(host, signal))) return;
  throw new AppError('drifted', `keys on ${host.target.name} changed during the backup`, {
    hint: 'wait until the other run has ended, then run the command again',
    retry: 'safe',
  });
}

/** A small file of the archive. */
interface ArchivedFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly source?: string;
}

async function clusterFiles({ path, text }: LoadedCluster): Promise<readonly ArchivedFile[]> {
  const found = await lookForLock(path);
  const exists = found !== undefined && (found.lock ?? found.damage) !== undefined;
  const bytes = exists ? readBoundedBytes(found.path, INPUT_LIMITS.lock) : undefined;
  return [
    { path: 'cluster/cluster.yaml', bytes: Buffer.from(text) },
    ...(bytes === undefined || 'refused' in bytes ? [] : [{ path: 'cluster/cluster.lock', bytes }]),
  ];
}

/**
 * The list of nodes, and the files for nodes. Those below the folder of the cluster file keep their place next
 * to it, so the unpacked folder is ready for a restore.
 */
function namedFiles({
  path,
  text: clusterText,
  cluster: { fileSources, userFiles },
}: LoadedCluster): readonly ArchivedFile[] {
  const originals = fileSources === undefined || fileSources === 'unread' ? [] : fileSources.originals;
  const texts = new Map([...nodeListFiles(path, clusterText), ...originals, ...(userFiles?.originals ?? [])]);
  return [...texts].map(([source, text]) => {
    const below = relative(dirname(resolve(path)), source);
    const isElsewhere = below.startsWith('../') || ['cluster.yaml', 'cluster.lock'].includes(below);
    return { path: isElsewhere ? join('workstation', source) : join('cluster', below), bytes: Buffer.from(text) };
  });
}

/** Files with encryption keys keep their whole path, because two of them may have the same name. */
export function archived({ source, bytes }: KeyFile): ArchivedFile {
  const isPki = source.startsWith(`${PKI_DIR}/`);
  return {
    path: isPki ? `pki/${source.slice(PKI_DIR.length + 1)}` : join('encryption', join('/', source)),
    bytes,
    source,
  };
}

interface Collected {
  readonly member: SeenMember;
  readonly seen: RevisionSeen;
  readonly snapshot: Download;
  readonly files: readonly ArchivedFile[];
}

function manifestOf({ cluster }: LoadedCluster, { member, seen, snapshot, files }: Collected): BackupManifestJson {
  const small = files.map(({ path, bytes, source }): BackupFileJson => ({
    path,
    sizeBytes: bytes.length,
    sha256: sha256(bytes),
    ...(source !== undefined && { source }),
  }));
  return backupManifestJson({
    cluster: cluster.wide.name,
    time: new Date().toISOString(),
    // Before an upgrade, the cluster file has the next version already.
    kubernetes: member.kubernetes === '' ? cluster.wide.kubernetesVersion : member.kubernetes,
    authority: member.authority,
    etcd: { node: member.node, version: member.version, clusterId: member.clusterId, ...seen },
    files: [...small, { path: SNAPSHOT_PATH, sizeBytes: snapshot.sizeBytes, sha256: snapshot.sha256 }],
  });
}

/** The archive as tar. Its first file is the manifest. */
function archiveOf(
  manifest: BackupManifestJson,
  files: readonly ArchivedFile[],
  snapshot: Download,
): AsyncIterable<Uint8Array> {
  const entry = (path: string, content: SizedContent): TarEntry => ({ kind: 'file', path, mode: ONLY_OWN, content });
  return tarContent([
    entry(MANIFEST_PATH, bytesContent(Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`))),
    ...files.map(({ path, bytes }) => entry(path, bytesContent(bytes))),
    entry(SNAPSHOT_PATH, { sizeBytes: snapshot.sizeBytes, read: snapshot.bytes }),
  ]).read();
}

interface Writing {
  readonly content: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
}

/** Returns the size. The file gets its name when it is complete and on the disk. */
async function writeBackup(path: string, { content, signal }: Writing): Promise<number> {
  const part = `${path}.part`;
  const failed = (cause: unknown): never => {
    throw isFileError(cause) ? notWritten('the backup', path, cause) : cause;
  };
  await mkdir(join(path, '..'), { recursive: true, mode: 0o700 }).catch(failed);
  const file = await open(part, 'wx', ONLY_OWN).catch(failed);
  let sizeBytes = 0;
  try {
    for await (const chunk of content) {
      signal.throwIfAborted();
      await file.writeFile(chunk);
      sizeBytes += chunk.length;
    }
    await file.sync();
    await rename(part, path);
    return sizeBytes;
  } catch (cause) {
    await rm(part, { force: true });
    return failed(cause);
  } finally {
    await file.close();
  }
}

function isFileError(cause: unknown): boolean {
  return cause instanceof Error && 'syscall' in cause;
}

export interface Comparison {
  /** All control planes of the cluster file. */
  readonly controlPlanes: readonly { readonly name: string; readonly address: string }[];
  /** The control plane that asks all members. */
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/** The members without those whose data differs from the majority. Throws `refused` if no majority agrees. */
async function agreeingMembers(members: readonly SeenMember[], comparison: Comparison): Promise<readonly SeenMember[]> {
  const { controlPlanes, onProgress } = comparison;
  if (controlPlanes.length < 2) return members;
  // etcdctl would wait for a member that is down.
  const areAllHealthy = members.filter(({ isHealthy }) => isHealthy).length === controlPlanes.length;
  const hashes = areAllHealthy ? await readHashes(comparison) : [];
  const compared = comparableOf(hashes).map(({ address }) => address);
  const lacking = controlPlanes.filter(({ address }) => !compared.includes(address)).map(({ name }) => name);
  if (hashes.length < 2) onProgress('the data of the etcd members was not compared, because not all of them answer');
  else if (lacking.length > 0) onProgress(`etcd on ${lacking.join(', ')} gave no hash, so its data was not compared`);
  const divergence = divergenceOf(hashes, controlPlanes.length);
  if (divergence === undefined) return members;
  const nameOf = ({ address }: MemberHash): string =>
    controlPlanes.find((node) => node.address === address)?.name ?? address;
  const agreeing = hashes.filter((hash) => !divergence.differing.includes(hash)).map(nameOf);
  const kept = members.filter(({ node }) => agreeing.includes(node));
  if (!divergence.hasMajority || kept.length === 0)
    throw new AppError('refused', 'the etcd members have different data, and no majority agrees', {
      details: hashes.map((member) => `the data of ${nameOf(member)} has the hash ${member.hash}`),
      hint: 'decide which member has the right data, by comparing objects through the API server of each. Save it with etcdctl snapshot save on its node. Then remove the others with kubewright node remove',
    });
  for (const name of divergence.differing.map(nameOf))
    onProgress(
      `${name} gives no snapshot, because its etcd has other data than the majority. Run kubewright apply --allow rebuild=${name}`,
    );
  return kept;
}

/** A difference counts only if a second question shows it too, because a compaction may end between two members. */
async function readHashes({ controlPlanes, host, signal }: Comparison): Promise<readonly MemberHash[]> {
  const ask = (): Promise<readonly MemberHash[]> =>
    askNode(host, HASHES_QUESTION, signal).catch((error: unknown) => {
      unseenFact(error, signal);
      return [];
    });
  const first = await ask();
  if (divergenceOf(first, controlPlanes.length) === undefined) return first;
  const second = await ask();
  return second.length < first.length ? first : second;
}
