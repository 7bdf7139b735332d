import { AppError } from '../errors/app-error.ts';
import { ANSWER_LIMIT_BYTES, contactSurely, tooMuch, type Contact, type Exchange } from './contact.ts';
import type { HostTarget, ReadOptions } from './host.ts';
import { throwIfInterrupted } from './ssh-link.ts';

export interface Answer {
  readonly output: Buffer;
  readonly outcome: string;
  /** Last lines of standard error. */
  readonly remarks: readonly string[];
}

type Taking = Pick<ReadOptions, 'limitBytes'>;

/**
 * Sends a request that is safe to repeat, and returns the whole answer.
 * If the connection is lost, it reconnects and tries once more.
 */
export async function ask(exchange: Exchange, taking: Taking = {}): Promise<Answer> {
  const first = await askOnce(exchange, taking);
  if (!(first instanceof AppError)) return first;
  const second = await askOnce(exchange, taking);
  if (second instanceof AppError) throw second;
  return second;
}

async function askOnce(exchange: Exchange, taking: Taking): Promise<Answer | AppError> {
  await using answering = await contactSurely(exchange);
  const answer = await collect(answering, exchange.link.target, taking);
  if (answer) return answer;
  throwIfInterrupted(exchange.link.target, exchange.signal);
  const failure = await answering.call.failure();
  if (failure.retry === 'never') throw failure;
  return failure;
}

/** Undefined if the connection is lost before the trailer. */
async function collect(
  { call, first, parts }: Contact,
  target: HostTarget,
  { limitBytes = ANSWER_LIMIT_BYTES }: Taking,
): Promise<Answer | undefined> {
  const chunks: Buffer[] = [];
  let size = 0;
  if (first.type === 'ended') return { output: first.rest, outcome: first.outcome, remarks: await call.remarks() };
  for await (const part of parts) {
    if (part.type === 'ended')
      return { output: Buffer.concat([...chunks, part.rest]), outcome: part.outcome, remarks: await call.remarks() };
    if (part.type !== 'lines') continue;
    size += part.bytes.length;
    if (size > limitBytes) throw tooMuch(target, limitBytes);
    chunks.push(part.bytes);
  }
  return undefined;
}
