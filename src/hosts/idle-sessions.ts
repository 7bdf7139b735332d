import type { SshSession } from './ssh-session.ts';

/**
 * Sessions of one host that wait for another request.
 * A new one would cost an ssh process, a round trip, a login shell and sudo.
 */
export class IdleSessions {
  readonly #idleMs: number;
  /** Each session with the end of its wait. The newest is last. */
  readonly #waiting = new Map<SshSession, AbortSignal>();

  constructor(idleMs: number) {
    this.#idleMs = idleMs;
  }

  keep(session: SshSession): void {
    const expiry = AbortSignal.timeout(this.#idleMs);
    this.#waiting.set(session, expiry);
    expiry.addEventListener('abort', () => {
      if (this.#waiting.get(session) === expiry) void this.#close(session);
    });
  }

  /** Returns the newest session, so that the others expire if few are needed. */
  take(): SshSession | undefined {
    for (const session of [...this.#waiting.keys()].reverse()) {
      this.#waiting.delete(session);
      if (session.isOpen) return session;
      void session.close();
    }
    return undefined;
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#waiting.keys()].map((session) => this.#close(session)));
  }

  #close(session: SshSession): Promise<void> {
    this.#waiting.delete(session);
    return session.close();
  }
}
