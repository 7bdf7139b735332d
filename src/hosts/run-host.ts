import { AppError } from '../errors/app-error.ts';
import { contactAgain, contactSurely, type Contact, type Exchange } from './contact.ts';
import type { HostRunEvent } from './host.ts';
import { hungError } from './patience.ts';
import { RunEventParser } from './run-event-parser.ts';
import { runEnd, type RunEnd } from './run-outcome.ts';
import type { Frame } from './frame.ts';
import type { SshLink } from './ssh-link.ts';

/** Maximum output of one script. All of it goes into the journal. */
const OUTPUT_LIMIT_BYTES = 64 * 1024 * 1024;

/** A script to run or to follow on one host. */
export interface Job {
  readonly link: SshLink;
  readonly stepId: string;
  /** Request that starts the script. Undefined if it is only followed. */
  readonly start: ((nonce: string, offset: number) => Frame) | undefined;
  /** Request that continues at a byte of the output. Undefined if the script ends with the connection. */
  readonly follow: ((nonce: string, offset: number) => Frame) | undefined;
  /** How long to try to reconnect. */
  readonly reconnectMs: number;
  /** How long the script may take before the host counts as hung. This is longer than the script's own deadline. */
  readonly hungMs: number;
}

/**
 * Runs the job and yields its events. Throws `host-unreachable` if the connection stays open but the
 * job does not end in time.
 */
export async function* runJob(job: Job, signal: AbortSignal): AsyncGenerator<HostRunEvent> {
  const late = AbortSignal.timeout(job.hungMs);
  try {
    yield* runToEnd(job, AbortSignal.any([signal, late]));
  } catch (error) {
    if (!late.aborted || signal.aborted) throw error;
    throw hungError(
      job.link.target,
      `did not end ${job.stepId} within ${job.hungMs / 1000} s, which is after its deadline`,
    );
  }
}

/** After a lost connection, it continues at the last received byte. */
async function* runToEnd(job: Job, signal: AbortSignal): AsyncGenerator<HostRunEvent> {
  const events = new RunEventParser();
  let answering = await contactSurely(exchange(job, job.start ?? job.follow, 0, signal));
  for (;;) {
    const outcome = yield* eventsOf(answering, events, job);
    if (signal.aborted) throw interrupted(job);
    if (outcome) {
      const end = yield* finish(job, answering, outcome, events);
      if (end) return;
    }
    if (!job.follow) throw await answering.call.failure();
    answering = await contactAgain(exchange(job, job.follow, events.seenBytes, signal), job.reconnectMs);
  }
}

type Ended = { readonly outcome: string; readonly rest: Buffer };

/** Events until the trailer. Returns undefined if the connection is lost. Always gives the session back. */
async function* eventsOf(
  answering: Contact,
  events: RunEventParser,
  { link, stepId }: Job,
): AsyncGenerator<HostRunEvent, Ended | undefined> {
  await using contact = answering;
  if (contact.first.type === 'ended') return contact.first;
  if (contact.first.type === 'begun') events.begin(contact.first.note);
  for await (const part of contact.parts) {
    if (part.type === 'ended') return part;
    if (part.type === 'lines') yield* events.lines(part.bytes);
    if (events.seenBytes > OUTPUT_LIMIT_BYTES)
      throw new AppError(
        'remote-failed',
        `${stepId} on ${link.target.name} wrote more than ${OUTPUT_LIMIT_BYTES} bytes`,
      );
  }
  return undefined;
}

/** The last events. Returns undefined if the host has more output than was received. */
async function* finish(
  job: Job,
  { call }: Contact,
  ended: Ended,
  events: RunEventParser,
): AsyncGenerator<HostRunEvent, RunEnd | undefined> {
  const end = runEnd(ended.outcome, { host: job.link.target.name, stepId: job.stepId }, await call.remarks());
  if (end.sizeBytes !== undefined && events.seenBytes + ended.rest.length < end.sizeBytes) return undefined;
  yield* events.rest(ended.rest);
  yield { type: 'exited', exitCode: end.exitCode };
  return end;
}

function exchange(job: Job, frame: Job['start'], offset: number, signal: AbortSignal): Exchange {
  if (!frame) throw new Error(`nothing to run for ${job.stepId}`);
  return { link: job.link, signal, endsSession: job.follow === undefined, request: (nonce) => frame(nonce, offset) };
}

function interrupted(job: Job): AppError {
  const fate = job.follow ? 'its script continues there, and the next run waits for it' : 'the script can run again';
  return new AppError('interrupted', `stopped following ${job.stepId} on ${job.link.target.name}: ${fate}`, {
    retry: 'safe',
  });
}
