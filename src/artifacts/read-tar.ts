/** A file in an archive that is being read. Read it before the next one. */
export interface TarFile {
  readonly path: string;
  readonly sizeBytes: number;
  readonly read: () => AsyncIterable<Uint8Array>;
}

const BLOCK = 512;

/**
 * The files of a ustar archive as `tar.ts` writes it. Throws if the bytes are no such archive, or end too early.
 * Reads everything up to the end of the source.
 */
export async function* readTar(source: AsyncIterable<Uint8Array>): AsyncGenerator<TarFile> {
  const bytes = new ByteReader(source);
  for (;;) {
    const block = await bytes.take(BLOCK);
    if (block.every((byte) => byte === 0)) break;
    const { path, sizeBytes } = headerIn(block);
    let left = sizeBytes;
    const read = async function* (): AsyncGenerator<Uint8Array> {
      while (left > 0) {
        const chunk = await bytes.upTo(left);
        left -= chunk.length;
        yield chunk;
      }
    };
    yield { path, sizeBytes, read };
    if (left > 0) for await (const _skipped of read());
    await bytes.take((BLOCK - (sizeBytes % BLOCK)) % BLOCK);
  }
  await bytes.drain();
}

function headerIn(block: Buffer): { readonly path: string; readonly sizeBytes: number } {
  const text = (from: number, length: number): string =>
    block.toString('utf8', from, from + length).replace(/\0.*$/s, '');
  const sum = block.reduce((total, byte, at) => total + (at >= 148 && at < 156 ? 0x20 : byte), 0);
  const size = text(124, 12).trim();
  if (
    text(257, 6) !== 'ustar' ||
    Number.parseInt(text(148, 8), 8) !== sum ||
    text(156, 1) !== '0' ||
    !/^[0-7]+$/.test(size)
  )
    throw new Error('it is no archive of files');
  const prefix = text(345, 155);
  return { path: `${prefix === '' ? '' : `${prefix}/`}${text(0, 100)}`, sizeBytes: Number.parseInt(size, 8) };
}

/** Reads a number of bytes from chunks of any size. */
class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = source[Symbol.asyncIterator]();
  }

  /** The next bytes, at least one and at most `most`. */
  async upTo(most: number): Promise<Buffer> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) throw new Error('it ends too early');
      this.#rest = Buffer.from(next.value.buffer, next.value.byteOffset, next.value.length);
    }
    const taken = this.#rest.subarray(0, most);
    this.#rest = this.#rest.subarray(taken.length);
    return taken;
  }

  async take(length: number): Promise<Buffer> {
    const taken: Buffer[] = [];
    for (let left = length; left > 0; left -= taken.at(-1)?.length ?? 0) taken.push(await this.upTo(left));
    return Buffer.concat(taken);
  }

  async drain(): Promise<void> {
    while ((await this.#chunks.next()).done !== true);
  }
}
