import { spawn, type SpawnOptions } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pollUntil, type PollOptions } from '../../src/util/poll.ts';

const SHOWN_LINES = 30;

export interface Daemon {
  /** Resolves when the program has ended, and so has freed its ports and files. */
  readonly ended: Promise<{ readonly exitCode: number | null; readonly messages: string }>;
  /** Ends the program and all that it started, and waits for that. */
  stop(signal?: NodeJS.Signals): Promise<void>;
}

export interface DaemonOptions extends Pick<SpawnOptions, 'cwd' | 'env'> {
  /** The test expects that the program ends by itself. */
  readonly mayEnd?: boolean;
}

/**
 * The programs that a test runs in the background. If one dies, every wait fails with its messages, and so does
 * `stopAll`. Otherwise the test would wait for minutes, and then report only a timeout.
 */
export class Daemons {
  readonly #started: Daemon[] = [];
  #death = new AbortController();

  start(program: string, words: readonly string[], { mayEnd = false, ...options }: DaemonOptions = {}): Daemon {
    // A pipe would fill up and block the program, while a test waits synchronously for another one.
    const folder = mkdtempSync(join(tmpdir(), 'kw-daemon-'));
    const log = openSync(join(folder, 'log'), 'a');
    const child = spawn(program, words, { ...options, stdio: ['ignore', log, log], detached: true });
    closeSync(log);
    let stoppedBy: NodeJS.Signals | undefined;
    let failure = '';
    child.on('error', ({ message }) => void (failure = message));
    const ended: Daemon['ended'] = new Promise((resolve) =>
      child.once('close', (exitCode, signal) => {
        const messages = failure + readFileSync(join(folder, 'log'), 'utf8');
        rmSync(folder, { recursive: true });
        // The program may have died before the signal came, while the test kept Node busy.
        const wasStopped = stoppedBy === 'SIGKILL' ? signal === stoppedBy : stoppedBy !== undefined;
        if (!mayEnd && !wasStopped) {
          const last = messages.trimEnd().split('\n').slice(-SHOWN_LINES).join('\n');
          this.#death.abort(new Error(`${basename(program)} died with ${exitCode ?? signal}:\n${last}`));
        }
        resolve({ exitCode, messages });
      }),
    );
    const stop = async (signal: NodeJS.Signals = 'SIGKILL'): Promise<void> => {
      if (child.pid !== undefined && (child.exitCode ?? child.signalCode) === null) {
        stoppedBy = signal;
        process.kill(-child.pid, signal);
      }
      await ended;
    };
    this.#started.push({ ended, stop });
    return { ended, stop };
  }

  /** Does work that needs the programs. If one dies, aborts the work and throws at once. */
  async during<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { signal } = this.#death;
    signal.throwIfAborted();
    const over = new AbortController();
    const died = new Promise<never>((_resolve, reject) =>
      signal.addEventListener('abort', () => reject(signal.reason as Error), { signal: over.signal }),
    );
    try {
      return await Promise.race([died, work(signal)]);
    } finally {
      over.abort();
    }
  }

  pollUntil<T>(check: () => Promise<T | undefined>, options: Omit<PollOptions, 'signal'>): Promise<T> {
    return this.during((signal) => pollUntil(check, { ...options, signal }));
  }

  /** Ends all programs, and runs `cleanUp`. Then throws if one of them had died. */
  async stopAll(cleanUp?: () => unknown): Promise<void> {
    await Promise.all(this.#started.splice(0).map((daemon) => daemon.stop()));
    const { signal } = this.#death;
    this.#death = new AbortController();
    await cleanUp?.();
    signal.throwIfAborted();
  }
}
