import { createHash } from 'node:crypto';

const DIGEST_BYTES = 32;

/** Checks the digest that etcd writes at the end of a snapshot: the sha256 of everything before it. */
export class SnapshotHash {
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
