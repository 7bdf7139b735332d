import { AppError } from '../errors/app-error.ts';
import { ask } from './ask.ts';
import type { Request } from './contact.ts';
import type { ReadOptions } from './host.ts';
import { hungError, loadHint } from './patience.ts';
import type { SshLink } from './ssh-link.ts';
import { StallWatch } from './stall-watch.ts';
import { scaled } from './timeout-factor.ts';

/** Time for the answer to arrive, in addition to the script's deadline on the host. */
const SLACK_MS = 10_000;

interface Reading extends ReadOptions {
  /** See `Patience`. */
  readonly loginMs: number;
}

/**
 * Runs a script that changes nothing. Throws `remote-failed` if its exit code is not 0 or if it takes too long.
 * The script's time starts when the host starts it. The connection and the login have their own limits.
 */
export async function readHost(
  link: SshLink,
  program: string,
  script: string,
  { signal, timeoutMs, loginMs, onSent, ...taking }: Reading,
): Promise<string> {
  const secs = Math.max(1, Math.ceil(timeoutMs / 1000));
  using late = new StallWatch(loginMs);
  late.goesOn(Number.POSITIVE_INFINITY);
  let hasBegun = false;
  const onStage = (stage: 'sent' | 'begun'): void => {
    if (stage === 'sent') onSent?.();
    hasBegun = stage === 'begun';
    late.goesOn(hasBegun ? timeoutMs + scaled(SLACK_MS) - loginMs : 0);
  };
  const request: Request = (nonce) => ({ program, words: [nonce, secs], texts: [script] });
  const answer = await ask({ link, signal: AbortSignal.any([signal, late.signal]), onStage, request }, taking).catch(
    (error: unknown) => {
      if (!late.signal.aborted || signal.aborted) throw error;
      throw hasBegun
        ? tooLate(link, secs)
        : hungError(link.target, `did not start a command within ${loginMs / 1000} s`);
    },
  );
  if (answer.outcome === 'exited 0') return answer.output.toString('utf8');
  if (answer.outcome === 'deadline') throw tooLate(link, secs);
  throw new AppError(
    'remote-failed',
    `a script on ${link.target.name} ended with exit code ${answer.outcome.replace('exited ', '')}`,
    { details: answer.remarks },
  );
}

function tooLate({ target }: SshLink, secs: number): AppError {
  return new AppError('remote-failed', `a script on ${target.name} did not end within ${secs} s`, {
    retry: 'safe',
    hint: loadHint(target),
  });
}
