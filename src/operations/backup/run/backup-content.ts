import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupFileJson, BackupManifestJson } from '../../../contract/backup.ts';
import { SNAPSHOT_PATH } from './back-up-cluster.ts';
import { scratchFolder, type ScratchFolder } from './scratch-folder.ts';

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

/** The caller writes one copy next to the snapshot. The size of a compressed one is unknown before. */
type Copy = 'whole' | 'compressed';

/** The snapshot of a backup in a file that only this user can read. */
export interface StoredSnapshot {
  readonly folder: string;
  readonly path: string;
}

/**
 * The files of a backup, as they are decrypted. The small ones stay in memory.
 * The snapshot gets into a file.
 */
export class BackupContent implements AsyncDisposable {
  readonly #copy: Copy;
  readonly #snapshotHash = new SnapshotHash();
  readonly #small = new Map<string, Buffer>();
  #scratch: ScratchFolder | undefined;
  #file: FileHandle | undefined;
  snapshot: StoredSnapshot | undefined;

  constructor(copy: Copy = 'compressed') {
    this.#copy = copy;
  }

  /** All files except the snapshot, by their paths in the archive. */
  get files(): ReadonlyMap<string, Buffer> {
    return this.#small;
  }

  async begin(manifest: BackupManifestJson): Promise<void> {
    const sizeBytes = manifest.files.find(({ path }) => path === SNAPSHOT_PATH)?.sizeBytes ?? 0;
    const mostBytes = 2 * sizeBytes;
    this.#scratch = await scratchFolder({ leastBytes: this.#copy === 'whole' ? mostBytes : sizeBytes, mostBytes });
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
