/** For the scheduling of the page and the network. */
const SLACK_MS = 10_000;
/** A longer answer has probably waited for a download, or for a workstation that slept. */
const LONGEST_MS = 120_000;

/** An answer is as old as the start of its look. */
export interface Timing {
  readonly askedMs: number;
  readonly endedMs: number;
}

/** An event after which earlier answers may be wrong. */
export interface Change {
  readonly atMs: number;
  readonly why: string;
}

export interface Question {
  /** The least pause between two looks, if nothing changes. */
  readonly everyMs: number;
  /** The latest one that concerns this question. */
  readonly change?: Change | undefined;
}

const tookMs = ({ askedMs, endedMs }: Timing): number => Math.min(endedMs - askedMs, LONGEST_MS);

/** A large cluster rests twice as long as it has worked. */
const pauseMs = (timing: Timing, { everyMs }: Question): number => Math.max(everyMs, 2 * tookMs(timing));

const changeSince = ({ askedMs }: Timing, { change }: Question): Change | undefined =>
  change !== undefined && change.atMs > askedMs ? change : undefined;

/** A clock that was set back must not keep an answer young. */
const since = (thenMs: number, nowMs: number): number => Math.abs(nowMs - thenMs);

/**
 * The rule for all answers. One is stale if something has changed since its look began, or if two more looks should
 * have ended by now. Returns the reason, or undefined if it is current.
 */
export function whyStale(timing: Timing, question: Question, nowMs: number): string | undefined {
  const roundMs = tookMs(timing) + pauseMs(timing, question);
  const isOverdue = since(timing.askedMs, nowMs) > 2 * roundMs + SLACK_MS;
  return changeSince(timing, question)?.why ?? (isOverdue ? 'no newer answer yet' : undefined);
}

/** Whether to ask again. A change shortens the pause, but something changes all the time in a large cluster. */
export function isDue(timing: Timing, question: Question, nowMs: number): boolean {
  const waitMs = changeSince(timing, question) === undefined ? pauseMs(timing, question) : tookMs(timing);
  return since(timing.endedMs, nowMs) >= waitMs;
}
