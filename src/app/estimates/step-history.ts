import { statSync } from 'node:fs';
import type { PlanStepJson } from '../../contract/plan.ts';
import type { RunEvent } from '../../engine/events.ts';
import { listJournals, readJournal } from '../journal/journal-file.ts';

/** Together these limit what an estimate adds to the time of a plan. The newest journal is always read. */
const MOST_JOURNALS = 30;
const MOST_BYTES = 16 * 1024 * 1024;

/** How long steps took in earlier runs. */
export interface StepHistory {
  /** Runs in which a step succeeded. */
  readonly runs: number;
  /** The median of the most similar steps. Undefined if no such step has succeeded yet. */
  readonly usualMs: (step: PlanStepJson) => number | undefined;
}

interface Work {
  readonly id: string;
  readonly title: string;
  readonly actions: readonly string[];
}

interface Sample extends Work {
  readonly ms: number;
}

/** The history in the newest journals of a directory. A journal that cannot be read only makes it shorter. */
export function readStepHistory(directory: string): StepHistory {
  const runs: (readonly RunEvent[])[] = [];
  let bytes = 0;
  for (const path of unlessUnreadable(() => listJournals(directory))
    ?.slice(-MOST_JOURNALS)
    .toReversed() ?? []) {
    bytes += unlessUnreadable(() => statSync(path).size) ?? 0;
    if (bytes > MOST_BYTES && runs.length > 0) break;
    runs.push(unlessUnreadable(() => readJournal(path).events) ?? []);
  }
  return stepHistoryOf(runs);
}

function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof Error && 'code' in error) return undefined;
    throw error;
  }
}

export function stepHistoryOf(runs: readonly (readonly RunEvent[])[]): StepHistory {
  const samples = runs.map(samplesOf).filter(({ length }) => length > 0);
  const times = new Map<string, number[]>();
  for (const sample of samples.flat())
    for (const key of keysOf(sample)) (times.get(key) ?? times.set(key, []).get(key))?.push(sample.ms);
  const medians = new Map([...times].map(([key, all]) => [key, all.sort((a, b) => a - b)[Math.floor(all.length / 2)]]));
  return {
    runs: samples.length,
    usualMs: ({ id, title, actions }) =>
      keysOf({ id, title, actions: actions.map((action) => action.title) })
        .map((key) => medians.get(key))
        .find((ms) => ms !== undefined),
  };
}

/** Steps that succeeded. Their time includes the wait at their gates, because later steps wait for that too. */
function samplesOf(events: readonly RunEvent[]): readonly Sample[] {
  const open = new Map<string, { readonly sinceMs: number; readonly actions: string[] }>();
  const samples: Sample[] = [];
  for (const event of events) {
    if (!('step' in event)) continue;
    const step = open.get(event.step) ?? { sinceMs: Date.parse(event.time), actions: [] };
    open.set(event.step, step);
    if (event.type === 'action.started') step.actions[event.action] = event.what ?? '';
    if (event.type === 'step.finished')
      samples.push({
        id: event.step,
        title: event.title,
        actions: step.actions,
        ms: Date.parse(event.time) - step.sinceMs,
      });
  }
  // The clock of a workstation can jump back.
  return samples.filter(({ ms }) => ms >= 0);
}

/**
 * The same actions first, then the same purpose.
 * Names of nodes and numbers do not count, so that `w-1` predicts `w-9`, and one upgrade the next.
 */
function keysOf({ id, title, actions }: Work): readonly string[] {
  const [owner = '', ...kind] = id.split('/');
  const purpose = `${kind.join('/')}\n${title}`;
  // A name may also be a usual word or part of one, as `worker` is.
  // Then only the unchanged text is like that of other nodes.
  const forms = [`${purpose}\n${actions.join('\n')}`, purpose].flatMap((text) => [text.replaceAll(owner, ''), text]);
  return [...new Set(forms.map((text) => text.replaceAll(/\d+/g, '')))];
}
