const isZero = (byte: number | undefined): boolean => byte === 0;

/**
 * Decodes a file to text, without its byte order mark. Windows PowerShell 5 writes UTF-16 if its output goes to a file.
 * Text in UTF-8 has no zero bytes. A zero in the first two bytes therefore means UTF-16 without a mark.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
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

function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (!isZero(first) && isZero(second))) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (isZero(first) && second !== undefined && !isZero(second)))
    return 'utf-16be';
  return 'utf-8';
}
