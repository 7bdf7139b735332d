import { AppError } from '../errors/app-error.ts';
import type { HostTarget } from './host.ts';
import { manualCommand } from './ssh-arguments.ts';
import { moreTimeHint, scaled } from './timeout-factor.ts';

/** How long a connected host may delay a request. */
export interface Patience {
  /**
   * How long a session waits for another request. Meanwhile, it is a process on the workstation and a
   * root shell on the host.
   */
  readonly idleMs: number;
  /** How long to try to reconnect before a run or upload fails. */
  readonly reconnectMs: number;
  /** For a login, and again for the start of a command after it. */
  readonly loginMs: number;
  /** For an answer about the host's lock. */
  readonly lockMs: number;
  /** For the end of a script, in addition to its deadline on the host. */
  readonly endMs: number;
  /** For the end of a run that another process started. Only the host knows the deadline of that run. */
  readonly followMs: number;
  /** For accepting more bytes of an upload. */
  readonly stallMs: number;
}

/** The defaults, with the user's factor. */
export function defaultPatience(): Patience {
  return {
    idleMs: scaled(15_000),
    reconnectMs: scaled(120_000),
    loginMs: scaled(30_000),
    lockMs: scaled(30_000),
    endMs: scaled(150_000),
    followMs: scaled(3_600_000),
    stallMs: scaled(60_000),
  };
}

export function loadHint(target: HostTarget): string {
  return `${moreTimeHint()}. Otherwise check its load, disk and memory: ${manualCommand(target)}`;
}

/** The error for a host that does not answer although its connection is open: `did not answer within 30 s`. */
export function hungError(target: HostTarget, what: string): AppError {
  return new AppError('host-unreachable', `${target.name} (${target.address}) is connected, but ${what}`, {
    hint: loadHint(target),
    retry: 'safe',
  });
}
