import type { FoundCause } from '../errors/app-error.ts';
import type { HostId } from '../plan/plan.ts';
import type { Clock } from './clock.ts';

export type RunOutcome = 'succeeded' | 'failed' | 'refused' | 'cancelled';

interface OfStep {
  readonly step: string;
  readonly title: string;
  /** Absent if no host was chosen yet. */
  readonly node?: HostId;
}

/** An event without its number and time. */
export type EventBody =
  | {
      readonly type: 'run.started';
      readonly runId?: string;
      readonly command?: string;
      /** What it changes, in a few words. */ readonly changes?: string;
      /** The process, as in its locks. */ readonly owner?: string;
      readonly steps: number;
      /** About how much the workstation sends to nodes. */ readonly sendsBytes?: number;
      /** About how much nodes send to each other. */ readonly sharesBytes?: number;
      /** About how long the run takes. */ readonly leftMs?: number;
    }
  | (OfStep & {
      readonly type: 'step.waiting';
      readonly why: string;
      /** The step fails after this time. */ readonly mostMs?: number;
    })
  | (OfStep & {
      readonly type: 'gate.judged';
      readonly gate: number;
      readonly open: boolean;
      readonly why?: string;
      readonly details?: readonly string[];
    })
  | (OfStep & { readonly type: 'step.started'; /** The step whose end let this one begin. */ readonly after?: string })
  | (OfStep & {
      readonly type: 'action.started';
      readonly action: number;
      readonly what?: string;
      readonly usualMs?: number;
      readonly mostMs?: number;
    })
  | (OfStep & { readonly type: 'action.finished'; readonly action: number })
  | (OfStep & { readonly type: 'action.output'; readonly action: number; readonly line: string })
  | (OfStep & { readonly type: 'transfer.progressed'; readonly sentBytes: number; readonly totalBytes: number })
  | (OfStep & {
      readonly type: 'step.finished';
      readonly durationMs: number;
      /** About how long the run still takes. */ readonly leftMs?: number;
    })
  | (OfStep & {
      readonly type: 'step.failed';
      readonly code: string;
      readonly message: string;
      readonly hint: string;
      readonly details: readonly string[];
      readonly cause?: FoundCause;
    })
  | (OfStep & { readonly type: 'step.skipped'; readonly because: string; readonly failed?: string })
  | {
      readonly type: 'run.finished';
      readonly result: RunOutcome;
      readonly stepsRun: number;
      readonly durationMs: number;
    };

/** One event of a run. `seq` counts from 1 without gaps, and `time` is ISO 8601 in UTC. */
export type RunEvent = EventBody & { readonly seq: number; readonly time: string };

/** Adds number and time to events. All events pass through here, so `redact` sees every text. */
export function stampEvents(
  emit: (event: RunEvent) => void,
  clock: Clock,
  redact: (text: string) => string,
): (body: EventBody) => void {
  let seq = 0;
  return (body) => {
    seq += 1;
    emit({ seq, time: new Date(clock.now()).toISOString(), ...redactTexts(body, redact) });
  };
}

/** Readers match these with the plan or with fixed words. A Secret that a chart looks up may hold any of them. */
const IDENTIFIERS = new Set(['type', 'step', 'after', 'failed', 'node', 'code', 'result']);

function redactTexts<T>(value: T, redact: (text: string) => string): T;
function redactTexts(value: unknown, redact: (text: string) => string): unknown {
  if (typeof value === 'string') return redact(value);
  if (Array.isArray(value)) return value.map((item: unknown) => redactTexts(item, redact));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [
      key,
      IDENTIFIERS.has(key) ? inner : redactTexts(inner as unknown, redact),
    ]),
  );
}
