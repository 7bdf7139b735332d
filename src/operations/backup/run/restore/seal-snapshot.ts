import { createCipheriv, createHash, hkdfSync, pbkdf2 } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGzip } from 'node:zlib';

/** Format of `openssl enc -aes-256-ctr -pbkdf2`: this word, a salt, and the encrypted bytes. */
const START = 'Salted__';
const SALT_BYTES = 8;
const ROUNDS = 10_000;
const KEY_BYTES = 32;
const COUNTER_BYTES = 16;
/** Snapshots shrink to about a fifth. Higher levels take much longer and save little. */
const GZIP_LEVEL = 1;
const ONLY_OWN = 0o600;

export interface SealedSnapshot {
  readonly path: string;
  readonly sha256: string;
  readonly sizeBytes: number;
  /** For `openssl -pass`. */
  readonly passphrase: string;
}

/**
 * Where the key comes from. The same backup gives the same bytes, so an interrupted upload continues and no old copy
 * stays on a node.
 */
export interface SealSource {
  /** Digest of the backup's manifest. */
  readonly backup: string;
  /** A key that only readers of the backup have. */
  readonly secret: Uint8Array;
}

/** Compresses and encrypts a snapshot, so that a copy that stays on a node or a workstation is of no use to anyone. */
export async function sealSnapshot(
  snapshot: string,
  path: string,
  { backup, secret }: SealSource,
  signal: AbortSignal,
): Promise<SealedSnapshot> {
  const passphrase = Buffer.from(hkdfSync('sha256', secret, backup, 'kubewright snapshot', KEY_BYTES)).toString('hex');
  const salt = Buffer.from(backup, 'hex').subarray(0, SALT_BYTES);
  const derived = await promisify(pbkdf2)(passphrase, salt, ROUNDS, KEY_BYTES + COUNTER_BYTES, 'sha256');
  const cipher = createCipheriv('aes-256-ctr', derived.subarray(0, KEY_BYTES), derived.subarray(KEY_BYTES));
  const hash = createHash('sha256');
  let sizeBytes = 0;
  await using file = await open(path, 'wx', ONLY_OWN);
  const write = async (chunk: Uint8Array): Promise<void> => {
    hash.update(chunk);
    sizeBytes += chunk.length;
    await file.writeFile(chunk);
  };
  await write(Buffer.concat([Buffer.from(START), salt]));
  const encrypt = async (packed: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of packed) await write(cipher.update(chunk));
  };
  await pipeline(createReadStream(snapshot), createGzip({ level: GZIP_LEVEL }), encrypt, { signal });
  await write(cipher.final());
  return { path, sha256: hash.digest('hex'), sizeBytes, passphrase };
}
