import type { FileHandle } from 'node:fs/promises';

/**
 * Reads one bucket of a bbolt file, which is the database of etcd. The format has been the same since its first version
 * (bbolt, internal/common/page.go and meta.go): pages with a header of 16 bytes, in which leaves hold keys and values,
 * and branches hold the numbers of other pages.
 */

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const BRANCH = 0x01;
const LEAF = 0x02;
/** Flag of an element whose value is a bucket. */
const IS_BUCKET = 0x01;
/** A bucket starts with the number of its first page and a counter. Small buckets have the page itself behind them. */
const BUCKET_BYTES = 16;
const SMALLEST_PAGE = 512;
const LARGEST_PAGE = 64 * 1024;
/** A tree of any real database has fewer levels. */
const MOST_LEVELS = 32;

/** A key and its value, as views of a page. */
export interface BoltEntry {
  readonly key: Buffer;
  readonly value: Buffer;
}

interface Meta {
  readonly pageBytes: number;
  readonly root: number;
  readonly transaction: bigint;
}

/** The entries of a bucket at the top level, in the order of their keys. Throws if the file is no such database. */
export async function* readBucket(file: FileHandle, name: string): AsyncGenerator<BoltEntry> {
  const { pageBytes, root } = await readMeta(file);
  for await (const { key, value, isBucket } of entriesBelow({ file, pageBytes }, root, 0)) {
    if (!isBucket || key.toString('latin1') !== name) continue;
    const first = Number(value.readBigUInt64LE(0));
    if (first === 0) yield* leavesOf(value.subarray(BUCKET_BYTES));
    else yield* entriesBelow({ file, pageBytes }, first, 0);
    return;
  }
  throw new Error(`it has no bucket ${name}`);
}

/** The newer one of the two descriptions at the start of the file. */
async function readMeta(file: FileHandle): Promise<Meta> {
  const first = metaIn(await readAt(file, 0, SMALLEST_PAGE));
  const second = first && metaIn(await readAt(file, first.pageBytes, SMALLEST_PAGE));
  if (first === undefined) throw new Error('it is no database of etcd');
  return second !== undefined && second.transaction > first.transaction ? second : first;
}

function metaIn(page: Buffer): Meta | undefined {
  const [magic, version, pageBytes] = [16, 20, 24].map((at) => page.readUInt32LE(at));
  if (
    magic !== MAGIC ||
    version !== VERSION ||
    pageBytes === undefined ||
    pageBytes < SMALLEST_PAGE ||
    pageBytes > LARGEST_PAGE
  )
    return undefined;
  return { pageBytes, root: Number(page.readBigUInt64LE(32)), transaction: page.readBigUInt64LE(64) };
}

interface Pages {
  readonly file: FileHandle;
  readonly pageBytes: number;
}

interface Element extends BoltEntry {
  readonly isBucket: boolean;
}

async function* entriesBelow(pages: Pages, number: number, level: number): AsyncGenerator<Element> {
  if (level > MOST_LEVELS) throw new Error('its pages refer to each other');
  const page = await readPage(pages, number);
  if (page.readUInt16LE(8) === LEAF) {
    yield* leavesOf(page);
    return;
  }
  if (page.readUInt16LE(8) !== BRANCH) throw new Error(`its page ${number} is neither a leaf nor a branch`);
  for (let index = 0; index < page.readUInt16LE(10); index += 1)
    yield* entriesBelow(pages, Number(page.readBigUInt64LE(HEADER_BYTES + index * ELEMENT_BYTES + 8)), level + 1);
}

/** A page with large values continues in the pages behind it. */
async function readPage({ file, pageBytes }: Pages, number: number): Promise<Buffer> {
  const page = await readAt(file, number * pageBytes, pageBytes);
  const more = page.readUInt32LE(12);
  return more === 0 ? page : readAt(file, number * pageBytes, pageBytes * (more + 1));
}

function* leavesOf(page: Buffer): Generator<Element> {
  for (let index = 0; index < page.readUInt16LE(10); index += 1) {
    const at = HEADER_BYTES + index * ELEMENT_BYTES;
    const [flags = 0, offset = 0, keyBytes = 0, valueBytes = 0] = [0, 4, 8, 12].map((field) =>
      page.readUInt32LE(at + field),
    );
    const [start, middle] = [at + offset, at + offset + keyBytes];
    if (middle + valueBytes > page.length) throw new Error('one of its pages is damaged');
    yield {
      key: page.subarray(start, middle),
      value: page.subarray(middle, middle + valueBytes),
      isBucket: (flags & IS_BUCKET) !== 0,
    };
  }
}

async function readAt(file: FileHandle, at: number, length: number): Promise<Buffer> {
  const { bytesRead, buffer } = await file.read(Buffer.allocUnsafe(length), 0, length, at);
  if (bytesRead < length) throw new Error('it ends too early');
  return buffer;
}
