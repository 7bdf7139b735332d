import { text } from 'node:stream/consumers';
import { AppError } from '../errors/app-error.ts';
import type { HostTarget } from './host.ts';
import { hungError } from './patience.ts';
import { connectWithin, masterArguments } from './ssh-arguments.ts';
import { isDropped, isGreetingLate, sshFailure } from './ssh-failure.ts';
import { endSsh, spawnSsh, sshEnd, type SshProcess } from './ssh-process.ts';
import { timeoutFactor } from './timeout-factor.ts';

/** Number of tries if sshd drops a login. It does that when there are many at the same time (MaxStartups). */
const MAX_TRIES = 4;

/**
 * An sshd that has accepted the connection gets this many times the limit of the connection for its greeting,
 * up to the maximum.
 */
const [GREETING_TIMES, MOST_GREETING_SECONDS] = [3, 15];

/** Time for ssh to start, and to end after its own limit. */
const PROCESS_MS = 1500;

export interface LoginSettings {
  readonly socketPath: string;
  readonly sshArguments: readonly string[];
  readonly connectSeconds: number;
  /** Ends a login that hangs. ssh's own `ConnectTimeout` covers only the time until sshd's greeting. */
  readonly loginMs: number;
}

/**
 * Opens the shared connection to a host. ssh has one limit for the TCP connection and for sshd's greeting. The first
 * try has a short one, so that a machine that is off is reported soon.
 * If only the greeting was late, the machine is slow, and gets another try with a long limit.
 */
export class SshLogin {
  readonly #target: HostTarget;
  readonly #settings: LoginSettings;
  #child: SshProcess | undefined;
  /** ssh would have given up by this time if the host had not accepted the connection. */
  #acceptedByMs = Number.POSITIVE_INFINITY;
  #isSlow = false;
  #isEnded = false;

  constructor(target: HostTarget, settings: LoginSettings) {
    this.#target = target;
    this.#settings = settings;
  }

  /** Whether the host is known to have accepted the connection. */
  get isAccepted(): boolean {
    return this.#isSlow || performance.now() > this.#acceptedByMs;
  }

  /** Resolves when the connection is open. Throws `host-unreachable`. */
  complete(): Promise<void> {
    return this.#try(this.#settings.connectSeconds, MAX_TRIES);
  }

  end(): void {
    this.#isEnded = true;
    if (this.#child !== undefined) endSsh(this.#child);
  }

  #throwIfEnded(): void {
    if (this.#isEnded) throw new AppError('interrupted', `the connection to ${this.#target.name} was closed`);
  }

  async #try(seconds: number, triesLeft: number): Promise<void> {
    const { socketPath, sshArguments, connectSeconds, loginMs } = this.#settings;
    const args = masterArguments(this.#target, socketPath, [...connectWithin(seconds), ...sshArguments]);
    this.#throwIfEnded();
    const child = (this.#child = spawnSsh(args));
    child.stdin.end();
    child.stdout.resume();
    this.#acceptedByMs = performance.now() + seconds * 1000 + PROCESS_MS;
    const late = AbortSignal.timeout(loginMs);
    late.addEventListener('abort', () => endSsh(child), { once: true });
    const { exitCode, stderr } = await sshEnd(child);
    if (exitCode === 0) return;
    this.#acceptedByMs = Number.POSITIVE_INFINITY;
    this.#throwIfEnded();
    if (late.aborted) throw hungError(this.#target, `did not complete the login within ${loginMs / 1000} s`);
    if (seconds === connectSeconds && isGreetingLate(stderr)) {
      this.#isSlow = await isDirect(args);
      // Behind a jump host or a proxy, a machine that is off looks the same.
      // It gets more time only if the user asks for that.
      if (this.#isSlow || timeoutFactor() > 1)
        return this.#try(Math.min(GREETING_TIMES * connectSeconds, MOST_GREETING_SECONDS) * timeoutFactor(), triesLeft);
    }
    if (triesLeft > 1 && isDropped(stderr)) return this.#try(seconds, triesLeft - 1);
    throw sshFailure(this.#target, stderr);
  }
}

/**
 * Whether ssh itself connects to the host. The user's configuration may name a jump host or a proxy, so ssh is asked
 * for the settings that apply.
 */
async function isDirect(args: readonly string[]): Promise<boolean> {
  const child = spawnSsh(['-G', ...args]);
  child.stdin.end();
  const [settings, { exitCode }] = await Promise.all([text(child.stdout), sshEnd(child)]);
  return exitCode === 0 && !/^proxy(jump|command) (?!none$)/m.test(settings);
}
