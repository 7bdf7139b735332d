import { askNode } from '../../../app/fleet/ask-node.ts';
import { SHARED_PKI_FILES } from '../../../facts/kubernetes-paths.ts';
import type { Question } from '../../../facts/question.ts';
import type { Host } from '../../../hosts/host.ts';
import { AppError } from '../../../errors/app-error.ts';
import { keyFilesShell } from '../facts/backup-shell.ts';

const keyFilesQuestion = (host: Host): Question<readonly KeyFile[]> => ({
  id: 'key-files',
  script: keyFilesShell(SHARED_PKI_FILES),
  parse: (answer) => keyFilesIn(host, answer),
  timeoutMs: 20_000,
});

/** A file of a control plane, in the memory of this process only. */
export interface KeyFile {
  /** Path on the control plane. */
  readonly source: string;
  readonly bytes: Buffer;
}

/**
 * Reads the keys without which a snapshot is of no use: CAs, service account keys, and the keys that encrypt Secrets.
 */
export async function readKeyFiles(host: Host, signal: AbortSignal): Promise<readonly KeyFile[]> {
  return askNode(host, keyFilesQuestion(host), signal);
}

/** Files with their contents in base64, one a line. Throws if one is missing or empty. */
export function keyFilesIn(host: Host, answer: string): readonly KeyFile[] {
  const files = answer.split('\n').flatMap((line) => {
    const at = line.lastIndexOf(' ');
    return at < 0 ? [] : [{ source: line.slice(0, at), bytes: Buffer.from(line.slice(at + 1), 'base64') }];
  });
  const empty = files.find(({ bytes }) => bytes.length === 0);
  if (files.length >= SHARED_PKI_FILES.length && empty === undefined) return files;
  throw new AppError(
    'remote-failed',
    `${host.target.name} did not give all its keys${empty === undefined ? '' : `: ${empty.source} is empty`}`,
    { retry: 'safe' },
  );
}

/** Whether both have the same files with the same content. */
export function areSameFiles(some: readonly KeyFile[], others: readonly KeyFile[]): boolean {
  return (
    some.length === others.length &&
    some.every(({ source, bytes }, index) => others[index]?.source === source && others[index].bytes.equals(bytes))
  );
}
