import { lineFinder } from './line-finder.ts';

/** The text of a file, or the reason why it is rejected. */
export type Decoded = { readonly text: string } | { readonly refused: string };

/** Removes the comments of a format, and keeps its line ends. */
export type WithoutComments = (text: string) => string;

/** What a decoder puts in the place of bytes that are not text. */
export const REPLACEMENT = '\uFFFD';
const SAMPLE_BYTES = 4096;

/**
 * Decodes a file, without its byte order mark. Windows PowerShell 5 writes UTF-16 if its output goes to a file.
 * Bytes of another encoding would silently change a value, so only comments may contain them.
 */
export function decodeText(bytes: Uint8Array, withoutComments: WithoutComments = (text) => text): Decoded {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes);
  if (!text.includes(REPLACEMENT) || Buffer.compare(encodeLike(text, bytes), bytes) === 0) return { text };
  const content = withoutComments(text);
  const offset = content.indexOf(REPLACEMENT);
  if (offset === -1) return { text };
  return { refused: `line ${lineFinder(content)(offset)} is not ${encoding.toUpperCase()} text` };
}

/** Encodes a text in the same way as another file, with a byte order mark if that has one. */
export function encodeLike(text: string, other: Uint8Array): Uint8Array {
  const encoding = encodingOf(other);
  const marked = new TextDecoder(encoding, { ignoreBOM: true }).decode(other).startsWith('\uFEFF')
    ? `\uFEFF${text}`
    : text;
  if (encoding === 'utf-8') return Buffer.from(marked);
  const bytes = Buffer.from(marked, 'utf16le');
  return encoding === 'utf-16le' ? bytes : bytes.swap16();
}

function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (second === undefined || (first === 0) === (second === 0)) return 'utf-8';
  // In UTF-16 without a mark, almost every second byte is zero. A binary key has only a few zeros.
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  if (sample.filter((byte) => byte === 0).length < sample.length / 4) return 'utf-8';
  return first === 0 ? 'utf-16be' : 'utf-16le';
}
