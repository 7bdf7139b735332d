import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import type { RunEvent } from '../../engine/events.ts';
import { hasFinished, suspectsIn } from '../../engine/journal.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Purpose } from '../consents/consents.ts';
import { listJournals, openJournal, readJournal, type JournalFile } from './journal-file.ts';

/** The journal of a run. If it cannot be written, the run continues without it, because nothing depends on it. */
export interface RunJournal {
  /** Undefined until the first event is written. */
  readonly path: () => string | undefined;
  append(event: RunEvent): void;
  close(): void;
}

/** `$XDG_STATE_HOME/kubewright/clusters/<cluster>/`. */
export function journalDirectory(cluster: string): string {
  const state = process.env['XDG_STATE_HOME'];
  return join(
    state === undefined || state === '' ? join(homedir(), '.local', 'state') : state,
    'kubewright',
    'clusters',
    cluster,
  );
}

/**
 * Creates the journal at the first event, so that a rejected run leaves none. Never throws.
 * The first failure causes a warning and ends the journal.
 */
export function startJournal(
  directory: string,
  runId: string,
  onWarning: (line: string) => void,
  open = openJournal,
): RunJournal {
  const startedAt = new Date();
  let file: JournalFile | undefined;
  let hasFailed = false;
  const attempt = (act: () => void): void => {
    if (hasFailed) return;
    try {
      act();
    } catch (error) {
      hasFailed = true;
      onWarning(`the journal in ${directory} cannot be written (${reasonOf(error)}). The run continues without it`);
    }
  };
  return {
    path: () => file?.path,
    append: (event) =>
      attempt(() => {
        file ??= open(directory, { startedAt, runId });
        file.append(event);
      }),
    close: () => {
      attempt(() => file?.close());
    },
  };
}

export interface LastRun {
  readonly startedAt: string;
  /** The command that the user ran. Undefined in journals of earlier versions. */
  readonly command: string | undefined;
  /** Undefined while the run is active, or if it died. */
  readonly finished: Extract<RunEvent, { type: 'run.finished' }> | undefined;
  /** Steps that started and have no recorded end. */
  readonly unfinished: readonly string[];
  readonly path: string;
}

/**
 * The last run on a cluster that did something, from its journal on this workstation. Undefined if there is none.
 * Throws if the journal cannot be read.
 */
export function lastRun(directory: string): LastRun | undefined {
  const { path, events } = lastJournal(directory);
  const [first] = events;
  const last = events.at(-1);
  if (first === undefined) return undefined;
  const command = first.type === 'run.started' ? first.command : undefined;
  return {
    startedAt: first.time,
    command,
    finished: last?.type === 'run.finished' ? last : undefined,
    unfinished: suspectsIn(events).map(({ step }) => step),
    path,
  };
}

/** Before a run, reports what the last run from this workstation left. Its current state is observed later. */
export function sayWhatIsLeft(
  journalName: string,
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): void {
  const left = purpose.kind === 'run' ? leftByLastRun(journalDirectory(journalName)) : undefined;
  if (left !== undefined) onProgress(left);
}

/**
 * One line about what the last run left unfinished, from its journal.
 * Undefined if it finished everything or there is no journal.
 */
export function leftByLastRun(directory: string): string | undefined {
  try {
    const { events } = lastJournal(directory);
    const suspects = suspectsIn(events).map(({ step, node }) => (node === undefined ? step : `${step} on ${node}`));
    const isOver = hasFinished(events);
    if (events.length === 0 || (isOver && suspects.length === 0)) return undefined;
    const left = suspects.length === 0 ? 'no step was running' : `started and not finished: ${suspects.join(', ')}`;
    return `the last run from this workstation, started ${events[0]?.time ?? ''}, ${isOver ? 'was stopped' : 'was killed or still runs'}; ${left}`;
  } catch (error) {
    return unreadWords(directory, error);
  }
}

/** The message for journals that cannot be read. */
export function unreadWords(directory: string, error: unknown): string {
  return `the journals in ${directory} cannot be read: ${reasonOf(error)}`;
}

/**
 * The journal of the last run that did something. If there is none, `events` is empty.
 * Throws if a journal does not contain valid records.
 */
export function lastJournal(directory: string): { readonly path: string; readonly events: readonly RunEvent[] } {
  for (const path of listJournals(directory).toReversed()) {
    const { events, isTorn } = readJournal(path);
    if (events.length > 0) return { path, events };
    if (isTorn) throw new Error(`the first record of ${basename(path)} is incomplete`);
  }
  return { path: '', events: [] };
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
