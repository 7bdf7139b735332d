import { holdsCredential } from '../../facts/machine/credentials.ts';
import type { ReadFile } from '../../spec/files/read-files.ts';
import { withoutYamlComments } from '../../spec/yaml-tokens.ts';
import { decodeText } from '../../util/decode-text.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { readRegularFile } from './read-bounded-file.ts';

/**
 * API servers log the URL of a webhook that fails, and it may be the only secret of that webhook.
 * A pattern also finds it in a kubeconfig that is not valid.
 */
const OF_KUBECONFIG = /\b(?:server|token|password)"?:\s*["']?([^\s"',}]{8,})/g;

/** Reads a file that `spec.controlPlane.files` leads to. */
export const readControlPlaneFile: ReadFile = (path) => {
  const bytes = readRegularFile(path, INPUT_LIMITS.controlPlaneFile);
  return 'refused' in bytes ? { why: bytes.refused } : controlPlaneText(bytes);
};

/** The text of such a file, and whether plans may show it. */
export function controlPlaneText(bytes: Buffer): ReturnType<ReadFile> {
  const decoded = decodeText(bytes, withoutYamlComments);
  if ('refused' in decoded) return { why: decoded.refused };
  const { text } = decoded;
  if (text.trim() === '') return { why: 'it is empty' };
  const whole = decodeText(bytes);
  const isSecret = holdsCredential(text) || /\bkeyData\b/.test(text);
  return { text, isSecret, ...('refused' in whole && { whyChanged: whole.refused }) };
}

/** The secrets in such a file. A file of one line may be the `tokenFile` of a kubeconfig. */
export function secretsIn(file: string): readonly string[] {
  const text = file.trim();
  return [
    ...(text.includes('\n') ? [] : [text]),
    ...[...text.matchAll(OF_KUBECONFIG)].flatMap(([, value]) => value ?? []),
  ];
}
