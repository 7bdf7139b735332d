import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtemp, open, readdir, rm, statfs, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BackupFileJson, BackupManifestJson } from '../../../contract/backup.ts';
import { allowMissing } from '../../../util/allow-missing.ts';
import { SNAPSHOT_PATH } from './back-up-cluster.ts';

const DIGEST_BYTES = 32;

/** Checks the digest that etcd writes at the end of a snapshot: the sha256 of everything before it. */
class SnapshotHash {
  readonly #hash = createHash('sha256');
  /** The last bytes so far, which may be the digest. */
  #tail = Buffer.alloc(0);

  update(chunk: Uint8Array): void {
    const all = Buffer.concat([this.#tail, chunk]);
    const end = Math.max(0, all.length - DIGEST_BYTES);
    this.#hash.update(all.subarray(0, end));
    this.#tail = Buffer.from(all.subarray(end));
  }

  /** Whether the bytes so far are a complete snapshot. */
  isComplete(): boolean {
    return this.#hash.digest().equals(this.#tail);
  }
}

/** The CAs of a cluster: certificate and key. */
const PAIRS = ['pki/ca', 'pki/front-proxy-ca', 'pki/etcd/ca'];
const ONLY_OWN = 0o600;
/** For the log of an etcd that starts with the snapshot. */
const SPARE_BYTES = 256 * 1024 ** 2;

/** The snapshot of a backup in a file that only this user can read. */
export interface StoredSnapshot {
  readonly folder: string;
  readonly path: string;
}

/**
 * The files of a backup, as they are decrypted. The small ones stay in memory.
 * The snapshot gets into a file only if the caller wants it.
 */
export class BackupContent implements AsyncDisposable {
  readonly #wantsSnapshot: (manifest: BackupManifestJson) => Promise<boolean>;
  readonly #snapshotHash = new SnapshotHash();
  readonly #small = new Map<string, Buffer>();
  #scratch: ScratchFolder | undefined;
  #file: FileHandle | undefined;
  snapshot: StoredSnapshot | undefined;

  constructor(wantsSnapshot: (manifest: BackupManifestJson) => Promise<boolean>) {
    this.#wantsSnapshot = wantsSnapshot;
  }

  /** All files except the snapshot, by their paths in the archive. */
  get files(): ReadonlyMap<string, Buffer> {
    return this.#small;
  }

  async begin(manifest: BackupManifestJson): Promise<void> {
    if (!(await this.#wantsSnapshot(manifest))) return;
    const sizeBytes = manifest.files.find(({ path }) => path === SNAPSHOT_PATH)?.sizeBytes ?? 0;
    // The snapshot and one copy.
    this.#scratch = await scratchFolder(2 * sizeBytes + SPARE_BYTES);
    const path = join(this.#scratch.path, 'snapshot.db');
    this.#file = await open(path, 'wx', ONLY_OWN);
    this.snapshot = { folder: this.#scratch.path, path };
  }

  async add({ path }: BackupFileJson, chunk: Uint8Array): Promise<void> {
    if (path !== SNAPSHOT_PATH) {
      this.#small.set(path, Buffer.concat([this.#small.get(path) ?? Buffer.alloc(0), chunk]));
      return;
    }
    this.#snapshotHash.update(chunk);
    await this.#file?.writeFile(chunk);
  }

  /** What is wrong with the files, which are as they were when the backup was made. */
  problem(): string | undefined {
    if (!this.#snapshotHash.isComplete()) return 'its snapshot of etcd is not complete';
    const odd = PAIRS.find((pair) => !isPair(this.#small.get(`${pair}.crt`), this.#small.get(`${pair}.key`)));
    return odd === undefined ? undefined : `${odd}.key is not the key of ${odd}.crt`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file?.close();
    await this.#scratch?.[Symbol.asyncDispose]();
  }
}

function isPair(certificate: Buffer | undefined, key: Buffer | undefined): boolean {
  if (certificate === undefined || key === undefined) return false;
  try {
    return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key));
  } catch {
    // One of them is no PEM file.
    return false;
  }
}

/** In memory on Linux, so that nothing of a snapshot reaches a disk. */
const IN_MEMORY = '/dev/shm';
const PREFIX = 'kubewright-backup-';

/** A folder that only this user can read. Disposing removes it. */
export interface ScratchFolder extends AsyncDisposable {
  readonly path: string;
}

/**
 * Creates a folder for `sizeBytes`: in memory if there is enough, else in `TMPDIR`.
 * Removes folders of processes that were killed.
 */
async function scratchFolder(sizeBytes: number): Promise<ScratchFolder> {
  for (const parent of [IN_MEMORY, tmpdir()]) await removeAbandoned(parent);
  const parent = (await freeBytes(IN_MEMORY)) > sizeBytes ? IN_MEMORY : tmpdir();
  const path = await mkdtemp(join(parent, `${PREFIX}${process.pid}-`));
  // A program that was told to end may still write for a moment.
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true, maxRetries: 10 }) };
}

async function freeBytes(path: string): Promise<number> {
  const stats = await statfs(path).catch(allowMissing);
  return stats === undefined ? 0 : stats.bavail * stats.bsize;
}

async function removeAbandoned(parent: string): Promise<void> {
  const names = (await readdir(parent).catch(allowMissing)) ?? [];
  for (const name of names) {
    const pid = name.startsWith(PREFIX) ? Number.parseInt(name.slice(PREFIX.length), 10) : Number.NaN;
    if (Number.isNaN(pid) || isAlive(pid)) continue;
    // The folder of another user stays.
    await rm(join(parent, name), { recursive: true, force: true }).catch(() => undefined);
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (cause) {
    return (cause as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
