import type { EventFields } from '../contract/event.ts';
import { OWN_WARNING, OWN_WORDS } from '../util/own-words.ts';
import { transferWords, type TransferProgress } from './transfer-words.ts';

type StepEvent = Extract<EventFields, { readonly step: string }>;

/** A step that is running. */
export interface LiveStep {
  readonly node: string;
  readonly title: string;
  readonly sinceMs: number;
  /** The current action or wait. Undefined between two actions. */
  readonly doing: Doing | undefined;
}

export interface Doing {
  readonly what: string;
  /** True for a wait. */
  readonly isAwaited?: true;
  readonly sinceMs: number;
  readonly usualMs?: number | undefined;
  /** After this time, the action fails. */
  readonly mostMs?: number | undefined;
}

/** Data for the live lines. */
export interface ProgressState {
  readonly sinceMs: number;
  readonly steps: number;
  /** Finished or failed. */
  readonly ended: number;
  readonly live: ReadonlyMap<string, LiveStep>;
  /** What each step has sent to its node, also of steps that have ended. */
  readonly transfers: ReadonlyMap<string, TransferProgress>;
  /** About how much the nodes get, from the workstation and from each other. */
  readonly expectedBytes: number;
  /** When the run is expected to end. */
  readonly endMs?: number | undefined;
}

export const initialProgress: ProgressState = {
  sinceMs: 0,
  steps: 0,
  ended: 0,
  live: new Map(),
  transfers: new Map(),
  expectedBytes: 0,
};

/** Returns the state after an event. */
export function reduceProgress(state: ProgressState, event: EventFields): ProgressState {
  switch (event.type) {
    case 'run.started':
      return {
        ...initialProgress,
        sinceMs: Date.parse(event.time),
        steps: event.steps,
        expectedBytes: expectedBytes(event),
        endMs: expectedEnd(event),
      };
    case 'run.finished':
      return { ...state, live: new Map() };
    case 'step.finished':
    case 'step.failed':
      return { ...state, ended: state.ended + 1, live: without(state.live, event.step), endMs: expectedEnd(event) };
    case 'step.skipped':
      return { ...state, live: without(state.live, event.step) };
    case 'gate.judged':
      return event.open ? doing(state, event, undefined) : state;
    case 'step.waiting':
      return doing(state, event, { what: event.why, isAwaited: true, mostMs: event.mostMs });
    case 'step.started':
      return begun(state, event);
    case 'action.output':
      return isOfWait(event.line) ? doing(state, event, { what: event.line.slice(OWN_WORDS.length) }) : state;
    case 'transfer.progressed':
      return transferring(state, event);
    case 'action.started':
      return doing(state, event, actionWords(event));
    case 'action.finished':
      return state;
  }
}

/** When the run is expected to end, according to one event. */
export function expectedEnd(event: EventFields): number | undefined {
  return 'leftMs' in event && event.leftMs !== undefined ? Date.parse(event.time) + event.leftMs : undefined;
}

const isOfWait = (line: string): boolean => line.startsWith(OWN_WORDS) && !line.startsWith(OWN_WARNING);

/** What the workstation sends, and what nodes send to each other. */
const expectedBytes = ({
  sendsBytes = 0,
  sharesBytes = 0,
}: Extract<EventFields, { readonly type: 'run.started' }>): number => sendsBytes + sharesBytes;

/** The duration of a step counts from the start of its actions, not from the start of its wait. */
function begun(state: ProgressState, event: StepEvent): ProgressState {
  return doing({ ...state, live: without(state.live, event.step) }, event, undefined);
}

function doing(state: ProgressState, event: StepEvent, what: Omit<Doing, 'sinceMs'> | undefined): ProgressState {
  const sinceMs = Date.parse(event.time);
  const now = state.live.get(event.step) ?? { node: event.node ?? '', title: event.title, sinceMs };
  return { ...state, live: new Map(state.live).set(event.step, { ...now, doing: what && { ...what, sinceMs } }) };
}

function without(live: ProgressState['live'], step: string): ProgressState['live'] {
  const rest = new Map(live);
  rest.delete(step);
  return rest;
}

function actionWords({
  what,
  usualMs,
  mostMs,
}: Extract<EventFields, { readonly type: 'action.started' }>): Omit<Doing, 'sinceMs'> | undefined {
  return what === undefined ? undefined : { what, usualMs, mostMs };
}

function transferring(
  state: ProgressState,
  event: Extract<EventFields, { readonly type: 'transfer.progressed' }>,
): ProgressState {
  const { sentBytes, totalBytes } = event;
  const untilMs = Date.parse(event.time);
  const transfer = { sentBytes, totalBytes, sinceMs: state.transfers.get(event.step)?.sinceMs ?? untilMs, untilMs };
  return doing({ ...state, transfers: new Map(state.transfers).set(event.step, transfer) }, event, {
    what: transferWords(transfer),
  });
}
