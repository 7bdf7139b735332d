import { statSync } from 'node:fs';
import { holdsCredential } from '../../facts/machine/credentials.ts';
import type { ReadFile } from '../../spec/files/read-files.ts';
import { decodeText } from '../../util/decode-text.ts';
import { systemWords } from '../../util/system-words.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { withoutYamlComments } from '../../spec/yaml-comments.ts';
import { readBoundedBytes } from './read-bounded-file.ts';

/** Reads a file that `spec.controlPlane.files` leads to. */
export const readControlPlaneFile: ReadFile = (path) => {
  try {
    if (!statSync(path).isFile()) return { why: 'it is not a regular file' };
    const bytes = readBoundedBytes(path, INPUT_LIMITS.controlPlaneFile);
    return 'refused' in bytes ? { why: bytes.refused } : controlPlaneText(bytes);
  } catch (cause) {
    return { why: systemWords(cause) };
  }
};

/** The text of such a file, and whether plans may show it. */
export function controlPlaneText(bytes: Buffer): ReturnType<ReadFile> {
  const decoded = decodeText(bytes, withoutYamlComments);
  if ('refused' in decoded) return { why: decoded.refused };
  const { text } = decoded;
  return text.trim() === ''
    ? { why: 'it is empty' }
    : { text, isSecret: holdsCredential(text) || /\bkeyData\b/.test(text) };
}
