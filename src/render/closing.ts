import { formatDuration } from './duration.ts';
import type { Paint } from './paint.ts';
import { renderTable } from './table.ts';
import type { NextJson } from '../contract/report.ts';
import { nextLine } from './findings.ts';

interface Traffic {
  readonly host: string;
  readonly roundTrips: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

/** The result of a run. */
export interface Closing {
  readonly result: 'succeeded' | 'failed' | 'refused' | 'cancelled';
  readonly stepsRun: number;
  /** Duration of the whole command, including the look at the machines. */
  readonly elapsedMs: number;
  /** Shown as a table, if it is given. */
  readonly traffic?: readonly Traffic[] | undefined;
  readonly exitCode: number;
  /** Path of the journal. */
  readonly journal?: string | undefined;
  /** The command that continues from the current state. */
  readonly again: string;
  /** Describes the state that was already reached, for a run without steps. */
  readonly goal: string;
  /** Whether the first line also says if a run with steps has reached the goal. */
  readonly namesResult?: boolean;
  /** The command that checks the cluster again. Given if the checks after the run found something. */
  readonly checkAgain?: string | undefined;
  /** What to do about a cause that is known. It replaces the general advice after a failure. */
  readonly advice?: NextJson | undefined;
  /** The next things to do, one per line. */
  readonly next: readonly string[];
  /** `next` also follows checks that have failed, because a second run has no steps and would not show it. */
  readonly keepsNext?: boolean;
}

/** The last lines after a run: its result, and the next things to do. Ends with a newline. */
export function renderClosing(closing: Closing, paint: Paint): string {
  const { traffic, journal, elapsedMs } = closing;
  const record = journal === undefined ? [] : [`journal: ${journal}`];
  const table = traffic === undefined ? [] : [trafficTable(traffic, paint).trimEnd()];
  return (
    [
      `${resultWords(closing, paint)}Total time: ${formatDuration(elapsedMs)}`,
      ...record,
      ...prefixed(table),
      ...prefixed(closing.keepsNext === true && closing.result === 'succeeded' ? closing.next : []),
      ...prefixed(nextLines(closing)),
    ].join('\n') + '\n'
  );
}

function resultWords({ result, exitCode, stepsRun, goal, namesResult, checkAgain }: Closing, paint: Paint): string {
  if (exitCode === 0 && stepsRun === 0) return `${paint.green('nothing to do')}: ${goal}. `;
  if (namesResult !== true) return '';
  if (exitCode === 0) return `${paint.green('done')}: ${goal}. `;
  if (result === 'succeeded' && checkAgain !== undefined)
    return `${paint.red('not verified')}: all steps succeeded, but the checks did not pass. `;
  return `${paint.red('not done')}: ${result === 'cancelled' ? 'the run was stopped' : 'see the problems above'}. `;
}

function trafficTable(traffic: readonly Traffic[], paint: Paint): string {
  const rows = traffic.map(({ host, roundTrips, bytesSent, bytesReceived }) => [
    host,
    String(roundTrips),
    kilobytes(bytesSent),
    kilobytes(bytesReceived),
  ]);
  return renderTable(['host', 'round trips', 'sent', 'received'], rows, paint);
}

function nextLines({ result, exitCode, again, checkAgain, advice, next }: Closing): readonly string[] {
  if (result === 'cancelled') return [`next: to continue, run ${again}`];
  if (exitCode !== 0 && advice !== undefined) return [nextLine(advice)];
  if (result === 'succeeded' && checkAgain !== undefined)
    return [`next: fix the problems above, then run ${checkAgain}`];
  if (exitCode !== 0) return [`next: fix the problems above. Then continue with ${again}`];
  return next;
}

/** Adds an empty line before the lines. */
function prefixed(lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', ...lines];
}

function kilobytes(bytes: number): string {
  return bytes < 1_000_000 ? `${(bytes / 1000).toFixed(1)} kB` : `${(bytes / 1_000_000).toFixed(1)} MB`;
}
