import { randomBytes } from 'node:crypto';
import { AppError } from '../errors/app-error.ts';
import { pollUntil } from '../util/poll.ts';
import { AnswerParser, type AnswerPart } from './answer-parser.ts';
import { encodeFrame, type Frame } from './frame.ts';
import type { HostTarget } from './host.ts';
import { throwIfInterrupted, type SshLink } from './ssh-link.ts';
import type { SshCall } from './ssh-call.ts';

const RECONNECT_EVERY_MS = 500;
/** Maximum size of an ordinary answer, and of one line in it. */
export const ANSWER_LIMIT_BYTES = 16 * 1024 * 1024;

/** Builds the frame of a request. The nonce marks its answer. */
export type Request = (nonce: string) => Frame;

/** A request that the host has started to answer. */
export interface Contact extends AsyncDisposable {
  readonly call: SshCall;
  readonly first: AnswerPart;
  /** The parts after the first one. If the connection is lost, they end without `ended`. */
  readonly parts: AsyncGenerator<AnswerPart>;
}

/** A request over an open connection. */
export interface Exchange {
  readonly link: SshLink;
  readonly request: Request;
  readonly signal: AbortSignal;
  /**
   * Ends standard input after the frame, and the session with the program.
   * For programs whose processes may read it, or may write after the trailer.
   */
  readonly endsSession?: boolean;
  /** See `SshLink.open`. */
  readonly isLasting?: boolean;
  /**
   * Called in each try: when the request is on its way over an open connection,
   * and when the host has started its program.
   */
  readonly onStage?: (stage: 'sent' | 'begun') => void;
}

/**
 * Sends a request and waits for the first part of the answer. If the connection is lost before that, it returns the
 * error. Throws if no connection is possible, or if the host cannot carry out requests at all.
 * A session that was lost while it was idle does not count.
 */
async function contact(exchange: Exchange): Promise<Contact | AppError> {
  const { link, signal } = exchange;
  const nonce = newNonce();
  const call = await link.open(encodeFrame(exchange.request(nonce)), signal, exchange.isLasting);
  exchange.onStage?.('sent');
  if (exchange.endsSession === true) call.endInput();
  const parts = parse(call, nonce, link.target);
  const first = await parts.next().catch(async (error: unknown) => {
    await call[Symbol.asyncDispose]();
    throw error;
  });
  if (!first.done) {
    exchange.onStage?.('begun');
    return { call, first: first.value, parts, [Symbol.asyncDispose]: () => call[Symbol.asyncDispose]() };
  }
  const failure = await failureOf(call);
  throwIfInterrupted(link.target, signal);
  if (await call.wasSessionStale()) return link.closeIdleSessions().then(() => contact(exchange));
  if (failure.retry === 'never') throw failure;
  return failure;
}

/** Gives the session back, so that the next try does not wait for its slot. */
async function failureOf(call: SshCall): Promise<AppError> {
  await using ended = call;
  return await ended.failure();
}

/** Like `contact`, but reconnects once if the connection is lost before the first part of the answer. */
export async function contactSurely(exchange: Exchange): Promise<Contact> {
  const first = await contact(exchange);
  if (!(first instanceof AppError)) return first;
  const second = await contact(exchange);
  if (second instanceof AppError) throw second;
  return second;
}

/** Tries until the host answers again. Throws the last error if that takes longer than `deadlineMs`. */
export async function contactAgain(exchange: Exchange, deadlineMs: number): Promise<Contact> {
  let last: AppError | undefined;
  const once = async (): Promise<Contact | undefined> => {
    const answer = await contact(exchange).catch(passing);
    if (!(answer instanceof AppError)) return answer;
    last = answer;
    return undefined;
  };
  try {
    return await pollUntil(once, {
      what: `${exchange.link.target.name} to answer again`,
      deadlineMs,
      everyMs: RECONNECT_EVERY_MS,
      signal: exchange.signal,
    });
  } catch (error) {
    throw error instanceof AppError && error.code === 'gate-closed' && last ? last : error;
  }
}

/** A random nonce that no program on a host can know in advance. */
export function newNonce(): string {
  return randomBytes(12).toString('hex');
}

function passing(error: unknown): AppError {
  if (error instanceof AppError && error.code === 'host-unreachable' && error.retry === 'safe') return error;
  throw error;
}

/**
 * Throws `remote-failed` if the host sends too much without completing a part.
 * Otherwise, an endless line would fill the memory.
 */
async function* parse(call: SshCall, nonce: string, target: HostTarget): AsyncGenerator<AnswerPart> {
  const parser = new AnswerParser(nonce);
  let sincePartBytes = 0;
  for await (const chunk of call.output()) {
    sincePartBytes += chunk.length;
    for (const part of parser.push(chunk)) {
      sincePartBytes = 0;
      if (part.type === 'ended') call.answered();
      yield part;
    }
    if (sincePartBytes > ANSWER_LIMIT_BYTES) throw tooMuch(target);
  }
}

export function tooMuch({ name }: HostTarget, limitBytes = ANSWER_LIMIT_BYTES): AppError {
  return new AppError('remote-failed', `${name} answered with more than ${limitBytes} bytes`);
}
