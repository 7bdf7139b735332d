import { readFileSync, statSync } from 'node:fs';
import { holdsCredential } from '../../facts/machine/credentials.ts';
import type { ReadFile } from '../../spec/files/read-files.ts';
import { decodeText } from '../../util/decode-text.ts';
import { systemWords } from '../../util/system-words.ts';

const LIMIT_BYTES = 1024 * 1024;

/** Reads a file that `spec.controlPlane.files` leads to. */
export const readControlPlaneFile: ReadFile = (path) => {
  try {
    const found = statSync(path);
    if (!found.isFile()) return { why: 'it is not a regular file' };
    if (found.size > LIMIT_BYTES) return { why: 'it is larger than 1 MiB' };
    return controlPlaneText(readFileSync(path));
  } catch (cause) {
    return { why: systemWords(cause) };
  }
};

/** The text of such a file, and whether plans may show it. */
export function controlPlaneText(bytes: Buffer): ReturnType<ReadFile> {
  const text = decodeText(bytes);
  return text.trim() === ''
    ? { why: 'it is empty' }
    : { text, isSecret: holdsCredential(text) || /\bkeyData\b/.test(text) };
}
