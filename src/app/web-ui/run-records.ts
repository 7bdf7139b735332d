import { open } from 'node:fs/promises';
import { uptime } from 'node:os';
import { basename } from 'node:path';
import type { RunList, RunPart, RunSummary } from '../../contract/page.ts';
import type { RunEvent } from '../../engine/events.ts';
import { decodeJournal } from '../../engine/journal.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import { isOursAndDead } from '../locks/lock-owner.ts';
import { listJournals } from '../journal/journal-file.ts';
import { journalDirectory } from '../journal/run-journal.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { commandEndOf, reportAfter } from '../journal/command-end.ts';
import { failedChecksOf } from '../journal/failed-checks.ts';

const MOST_RUNS = 100;
/** Enough for the first record of a journal, and for the last one of a finished run. */
const EDGE_BYTES = 4096;
const PART_BYTES = 4 * 1024 * 1024;
const NEWLINE = 0x0a;

const idOf = (path: string): string => basename(path, '.jsonl');

/**
 * The newest runs on a cluster from this workstation.
 * Reads only both ends of each journal, because the page asks every second.
 */
export async function listRuns(cluster: string): Promise<RunList> {
  const paths = listJournals(journalDirectory(cluster)).slice(-MOST_RUNS).toReversed();
  return { cluster, runs: (await Promise.all(paths.map(summaryOf))).flatMap((run) => run ?? []) };
}

/** Whole records of a journal, from a byte on. Undefined if the cluster has no such run. */
export async function readRun(cluster: string, id: string, from: number): Promise<RunPart | undefined> {
  const path = listJournals(journalDirectory(cluster)).find((each) => idOf(each) === id);
  for (let length = PART_BYTES; path !== undefined && length <= INPUT_LIMITS.journal; length *= 2) {
    const bytes = await bytesOf(path, from, length);
    const whole = bytes.subarray(0, bytes.lastIndexOf(NEWLINE) + 1);
    if (whole.length > 0) return { events: eventsIn(whole), next: from + whole.length };
    // Otherwise one record is longer than the part.
    if (bytes.length < length) return { events: [], next: from, checks: reportAfter(path) };
  }
  return undefined;
}

async function summaryOf(path: string): Promise<RunSummary | undefined> {
  const [first] = eventsIn(await bytesOf(path, 0, EDGE_BYTES));
  if (first?.type !== 'run.started') return undefined;
  // Asked before the end is read. A run that ends between the two would otherwise look killed.
  const isAlive = isRunning(first);
  const end = await bytesOf(path, -EDGE_BYTES, EDGE_BYTES);
  const [last] = eventsIn(end.subarray(end.lastIndexOf(NEWLINE, -2) + 1));
  const run = {
    id: idOf(path),
    startedAt: first.time,
    ...(first.command !== undefined && { command: first.command }),
    ...(first.changes !== undefined && { changes: first.changes }),
    steps: first.steps,
  };
  const commandEnd = commandEndOf(path);
  // After its steps, a command may still check the cluster or plan its next part.
  if (last?.type !== 'run.finished' || (last.result === 'succeeded' && commandEnd === 'open'))
    return { ...run, state: isAlive ? 'running' : 'unfinished' };
  const state = last.result === 'succeeded' && commandEnd === 'failed' ? 'unfinished' : last.result;
  return { ...run, state, durationMs: last.durationMs, ...failedChecksOf(path) };
}

/** After a restart of the workstation, another process may have the id of the run's. */
function isRunning({ owner, time }: Extract<RunEvent, { type: 'run.started' }>): boolean {
  return owner !== undefined && !isOursAndDead(owner) && Date.parse(time) > Date.now() - uptime() * 1000;
}

const eventsIn = (bytes: Buffer): readonly RunEvent[] => decodeJournal(bytes.toString('utf8')).events;

/** A negative `from` counts from the end. Empty if the file was removed. */
async function bytesOf(path: string, from: number, most: number): Promise<Buffer> {
  const file = await open(path).catch(allowMissing);
  if (file === undefined) return Buffer.alloc(0);
  try {
    const { size } = await file.stat();
    const position = from < 0 ? Math.max(0, size + from) : from;
    const { buffer, bytesRead } = await file.read({
      buffer: Buffer.alloc(Math.max(0, Math.min(most, size - position))),
      position,
    });
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}
