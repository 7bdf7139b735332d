import { closeSync, fsyncSync, mkdirSync, openSync, readdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../engine/events.ts';
import { decodeJournal, encodeRecord, isJournalled, type JournalContent } from '../../engine/journal.ts';
import { AppError } from '../../errors/app-error.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { readBoundedBytes } from '../files/read-bounded-file.ts';

const PRIVATE_FILE = 0o600;
const PRIVATE_DIRECTORY = 0o700;
const EXTENSION = '.jsonl';

/**
 * The journal of one run. Every record is in the file when `append` returns, so it survives a kill. Records about the
 * run and its steps are on the disk then, too. Those about actions are too many for that: while kubewright waits for
 * the disk, all transfers stop.
 */
export interface JournalFile {
  readonly path: string;
  append(event: RunEvent): void;
  close(): void;
}

/**
 * Creates the journal of a run, and the directory if it is missing. File names sort by time. Throws if the file exists.
 */
export function openJournal(directory: string, run: { readonly startedAt: Date; readonly runId: string }): JournalFile {
  mkdirSync(directory, { recursive: true, mode: PRIVATE_DIRECTORY });
  const path = join(directory, `${run.startedAt.toISOString().replaceAll(':', '-')}-${run.runId}${EXTENSION}`);
  const file = openSync(path, 'ax', PRIVATE_FILE);
  syncDirectory(directory);
  return {
    path,
    append: (event) => {
      if (!isJournalled(event)) return;
      writeWhole(file, Buffer.from(encodeRecord(event)));
      if (!event.type.startsWith('action.')) fsyncSync(file);
    },
    close: () => closeSync(file),
  };
}

/** Paths of the journals in the directory, oldest first. Empty if the directory does not exist. */
export function listJournals(directory: string): readonly string[] {
  try {
    const names = readdirSync(directory).filter((name) => name.endsWith(EXTENSION));
    return names.sort().map((name) => join(directory, name));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

export function readJournal(path: string): JournalContent {
  const bytes = readBoundedBytes(path, INPUT_LIMITS.journal);
  if ('refused' in bytes)
    throw new AppError('local-file', `the journal ${path} cannot be read: ${bytes.refused}`, {
      hint: 'move it to another folder',
    });
  // A kill may have cut the last record inside a character, so the strict decoder does not fit.
  return decodeJournal(bytes.toString('utf8'));
}

function writeWhole(file: number, bytes: Uint8Array): void {
  let written = 0;
  while (written < bytes.length) written += writeSync(file, bytes, written);
}

/** Ensures that the name of the new file also survives a power cut. */
function syncDirectory(directory: string): void {
  const handle = openSync(directory, 'r');
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}
