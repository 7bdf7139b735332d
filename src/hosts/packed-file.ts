import { open, type FileHandle } from 'node:fs/promises';

/** Compression of a packed file. A host reports which of them it can unpack. */
export const packedForms = ['zstd', 'gzip'] as const;
export type PackedForm = (typeof packedForms)[number];

/**
 * A compressed copy of a file, in the format in which it is sent. It consists of records, one per piece of the
 * original. A record is a line `PACKED PLAIN` with the two sizes of the piece in bytes, then the compressed piece.
 * Each piece can be unpacked alone, so an upload can continue at any of them.
 */
export interface PackedFile {
  readonly form: PackedForm;
  readonly path: string;
  readonly sizeBytes: number;
}

/** The longest first line of a record. */
const HEADER_LIMIT_BYTES = 64;
const HEADER = /^(\d+) (\d+)\n/;

export function recordHeader(packedBytes: number, plainBytes: number): Uint8Array {
  return Buffer.from(`${packedBytes} ${plainBytes}\n`);
}

/** The start of a record. */
export interface RecordStart {
  /** Bytes of the original before this record. */
  readonly plainBytes: number;
  /** Bytes of the packed file before this record. */
  readonly packedBytes: number;
}

/**
 * The last record that starts within the first `heldBytes` of the original, or the end of the file.
 * Undefined if the file is not a whole packed file.
 */
export async function findRecord(
  { path, sizeBytes }: Pick<PackedFile, 'path' | 'sizeBytes'>,
  heldBytes: number,
): Promise<RecordStart | undefined> {
  const file = await open(path);
  try {
    let at: RecordStart = { plainBytes: 0, packedBytes: 0 };
    while (at.packedBytes < sizeBytes) {
      const next = await nextRecord(file, at);
      if (next === undefined) return undefined;
      if (next.plainBytes > heldBytes) return at;
      at = next;
    }
    return at.packedBytes === sizeBytes ? at : undefined;
  } finally {
    await file.close();
  }
}

async function nextRecord(
  file: FileHandle,
  { plainBytes, packedBytes }: RecordStart,
): Promise<RecordStart | undefined> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEADER_LIMIT_BYTES), 0, HEADER_LIMIT_BYTES, packedBytes);
  const [header, packed, plain] = HEADER.exec(buffer.toString('latin1', 0, bytesRead)) ?? [];
  if (header === undefined) return undefined;
  return { plainBytes: plainBytes + Number(plain), packedBytes: packedBytes + header.length + Number(packed) };
}
