import { AppError } from '../errors/app-error.ts';
import { encodeRunName } from '../shell/run-name.ts';
import { ask, type Answer } from './ask.ts';
import type { Request } from './contact.ts';
import type { HostPrograms } from './host-programs.ts';
import type { Fence, LockAnswer, LockHolder } from './host.ts';
import { hungError } from './patience.ts';
import { parseLockFile } from './run-outcome.ts';
import type { SshLink } from './ssh-link.ts';

/** No run can have this name. */
const OVER_NONE = '-';

/** A request about the lock of a host. */
export interface LockCall {
  readonly link: SshLink;
  readonly programs: HostPrograms;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/**
 * Takes or renews the lock. It sends a duration instead of a time, and the host calculates the expiry with its own
 * clock. The clocks of workstations and hosts may differ.
 */
export async function lockHost(call: LockCall, holder: LockHolder, over?: string): Promise<LockAnswer> {
  const { link, programs } = call;
  const ttl = Math.max(0, Math.ceil((Date.parse(holder.expires) - Date.now()) / 1000));
  const words = [encodeRunName(holder.runId), holder.token, ttl, over === undefined ? OVER_NONE : encodeRunName(over)];
  const answer = await askInTime(call, (nonce) => ({
    program: programs.lock,
    words: [nonce, ...words],
    texts: [JSON.stringify(holder)],
  }));
  const [reason = '', before = ''] = answer.outcome.split(' ', 2);
  if (reason === 'taken') return { taken: true, ...(before !== '' && { before: Number(before) }) };
  if (reason !== 'held' && reason !== 'outnumbered')
    throw new AppError('remote-failed', `${link.target.name} could not take its lock: ${answer.outcome}`, {
      details: answer.remarks,
    });
  return {
    taken: false,
    held: reason === 'held',
    holder: parseLockFile(answer.outcome.slice(reason.length + 1), link.target.name),
  };
}

/** Releases the lock. If another run has it by now, nothing changes. */
export async function unlockHost(call: LockCall, fence: Fence): Promise<void> {
  await askInTime(call, (nonce) => ({
    program: call.programs.unlock,
    words: [nonce, encodeRunName(fence.runId), fence.token],
  }));
}

/** Throws `host-unreachable` if the host is connected but does not answer. */
async function askInTime({ link, signal, timeoutMs }: LockCall, request: Request): Promise<Answer> {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    return await ask({ link, signal: AbortSignal.any([signal, timeout]), request });
  } catch (error) {
    if (!timeout.aborted || signal.aborted) throw error;
    throw hungError(link.target, `did not return its lock within ${timeoutMs / 1000} s`);
  }
}
