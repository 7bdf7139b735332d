import { AppError } from '../errors/app-error.ts';
import { LOGIN_SECONDS } from '../shell/login-mark.ts';
import { encodeRunName } from '../shell/run-name.ts';
import { ask } from './ask.ts';
import { contactAgain, type Request } from './contact.ts';
import type { RunName } from './host.ts';
import type { SshLink } from './ssh-link.ts';
import { scaled } from './timeout-factor.ts';

/** A restarted sshd or network may need a moment. The tries end before the script stops waiting for them. */
const TRIES_MS = (LOGIN_SECONDS * 1000) / 2;
const REPORT_MS = 5000;

/**
 * Opens another connection, becomes root, and tells the running script so. If that fails, it tells the script over the
 * old connection, so that the node need not wait. A rejected login is tried only once, because more could lock it.
 */
export async function logInAgain(link: SshLink, program: string, run: RunName, signal: AbortSignal): Promise<void> {
  const report =
    (word: 'yes' | 'no'): Request =>
    (nonce) => ({ program, words: [nonce, encodeRunName(run.runId), encodeRunName(run.stepId), word] });
  const fresh = link.another();
  try {
    await using contact = await contactAgain({ link: fresh, signal, request: report('yes') }, scaled(TRIES_MS));
    if (contact.first.type !== 'ended') throw new AppError('remote-failed', `${link.target.name} gave another answer`);
  } catch (error) {
    const inTime = AbortSignal.any([signal, AbortSignal.timeout(scaled(REPORT_MS))]);
    // Without the report, the script goes back when its wait ends.
    await ask({ link, signal: inTime, request: report('no') }).catch(() => undefined);
    throw error;
  } finally {
    await fresh.close();
  }
}
