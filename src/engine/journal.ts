import { visibleJson } from '../util/hidden-characters.ts';
import type { RunEvent } from './events.ts';

/** The events of one run, up to its end or its crash. */
export interface JournalContent {
  readonly events: readonly RunEvent[];
  /** The run died while it wrote. Everything after the last complete record is dropped. */
  readonly isTorn: boolean;
}

/** Transfers report their progress too often for the journal. */
export function isJournalled(event: RunEvent): boolean {
  return event.type !== 'transfer.progressed';
}

/**
 * Encodes an event as one line of JSON that is safe to show on a terminal.
 * Events are already redacted, and contain no bytes of slots.
 */
export function encodeRecord(event: RunEvent): string {
  return `${visibleJson(event)}\n`;
}

/**
 * Reads records up to the first incomplete one. Each record is synced before the next is written, so only the last one
 * can be incomplete.
 */
export function decodeJournal(text: string): JournalContent {
  const lines = text.split('\n');
  const rest = lines.pop();
  const events: RunEvent[] = [];
  for (const line of lines) {
    const event = decodeRecord(line);
    if (event === undefined) return { events, isTorn: true };
    events.push(event);
  }
  return { events, isTorn: rest !== '' };
}

/** Steps that started and have no known end. Either the run died, or it was stopped and left them running. */
export function suspectsIn(
  events: readonly RunEvent[],
): readonly { readonly step: string; readonly node: string | undefined }[] {
  const open = new Map<string, { readonly step: string; readonly node: string | undefined }>();
  for (const event of events) {
    if (event.type === 'step.started') open.set(event.step, { step: event.step, node: event.node });
    const isLeft = event.type === 'step.failed' && event.code === 'interrupted';
    if (event.type === 'step.finished' || event.type === 'step.skipped' || (event.type === 'step.failed' && !isLeft))
      open.delete(event.step);
  }
  return [...open.values()];
}

/** Whether the run reached its end and did not die. */
export function hasFinished(events: readonly RunEvent[]): boolean {
  return events.at(-1)?.type === 'run.finished';
}

function decodeRecord(line: string): RunEvent | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return isRecord(value) ? value : undefined;
  } catch {
    // Not JSON: the record is incomplete.
    return undefined;
  }
}

function isRecord(value: unknown): value is RunEvent {
  return typeof value === 'object' && value !== null && 'seq' in value && 'time' in value && 'type' in value;
}
