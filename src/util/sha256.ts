import { createHash, hash } from 'node:crypto';

/** Lower-case hexadecimal sha256 of a text (as UTF-8) or of bytes. */
export function sha256(content: string | Uint8Array): string {
  return hash('sha256', content);
}

/** The sha256 of the joined parts, without joining them. */
export function sha256OfParts(parts: Iterable<string>): string {
  const sum = createHash('sha256');
  for (const part of parts) sum.update(part);
  return sum.digest('hex');
}
