import { existsSync } from 'node:fs';
import { Duplex } from 'node:stream';
import pLimit, { type LimitFunction } from 'p-limit';
import { AppError } from '../errors/app-error.ts';
import type { Connection, ConnectionPool } from './connection-pool.ts';
import { endMaster } from './end-master.ts';
import { HostKeys } from './host-keys.ts';
import type { HostTarget } from './host.ts';
import { IdleSessions } from './idle-sessions.ts';
import type { Patience } from './patience.ts';
import { routeArguments, type Route } from './route.ts';
import type { Routes } from './routes.ts';
import { connectWithin, forwardArguments, sessionArguments } from './ssh-arguments.ts';
import { SshCall } from './ssh-call.ts';
import { lastLines } from './ssh-failure.ts';
import { SshLogin } from './ssh-login.ts';
import { endSsh, spawnSsh, sshEnd, type SshProcess } from './ssh-process.ts';
import { SshSession } from './ssh-session.ts';
import type { SudoAttempts } from './sudo-attempts.ts';
import { needsSudo, notToldStranger, remoteCommand, type SudoVerdict } from './sudo.ts';
import { TrafficMeter } from './traffic-meter.ts';

/** The default of sshd's `MaxSessions` is 10. */
const MAX_SESSIONS = 8;

export interface LinkSettings {
  /** Control socket of this host's shared connection. */
  readonly socketPath: string;
  /** Additional arguments for ssh, before the address. */
  readonly sshArguments: readonly string[];
  /** For users other than root. Without it, sudo must not ask for a password. */
  readonly sudoPassword?: string | undefined;
  /** Shared by all hosts. It decides which host gets the password first. */
  readonly sudoAttempts: SudoAttempts;
  /** Shared by hosts that are reached in the same way. It limits how many connect at the same time. */
  readonly connecting: LimitFunction;
  /** Time within which the host must accept the connection. */
  readonly connectSeconds: number;
  readonly pool: ConnectionPool;
  readonly routes: Routes;
  readonly patience: Patience;
}

/**
 * The connection to one host. It is opened when first needed, and shared by all sessions.
 * It is opened again if it was lost, or closed to make room for another host.
 */
export class SshLink implements Connection {
  readonly target: HostTarget;
  readonly keys: HostKeys;
  readonly meter = new TrafficMeter();
  readonly #settings: LinkSettings;
  readonly #sessions = pLimit(MAX_SESSIONS);
  readonly #idle: IdleSessions;
  readonly #lasting = new Set<SshSession>();
  #connecting: Promise<void> | undefined;
  /**
   * Until one session has become root with the password, sessions try one after another.
   * If the host rejects the password, it is not tried again, because that could lock the account.
   */
  readonly #first = pLimit(1);
  #isLetIn = false;
  #refusal: AppError | undefined;
  /** The login that is under way. */
  #login: SshLogin | undefined;
  #route: Route | undefined;
  #closed = false;

  constructor(target: HostTarget, settings: LinkSettings, keys = new HostKeys(target, settings.socketPath)) {
    this.target = target;
    this.#settings = settings;
    this.keys = keys;
    this.#idle = new IdleSessions(settings.patience.idleMs);
  }

  /** A link that shares no connection or session with this one. It is outside the pool's limit. */
  another(): SshLink {
    const link = new SshLink(
      this.target,
      { ...this.#settings, socketPath: `${this.#settings.socketPath}.0` },
      this.keys,
    );
    this.#settings.pool.exempt(link);
    return link;
  }

  /**
   * Sends a request, in an idle session if there is one.
   * Throws `host-unreachable` if no connection is possible, and `sudo-refused` if the user cannot become root.
   * A request that `isLasting` ends with the connection, and keeps it from the pool only while somebody has `reserve`.
   */
  async open(frame: Uint8Array, signal: AbortSignal, isLasting = false): Promise<SshCall> {
    const free = await this.#slot(signal, isLasting);
    const session = await this.#rootSession(signal).catch((error: unknown) => {
      free();
      throw error;
    });
    const stopWatching = killOnAbort(session, signal);
    if (isLasting) this.#lasting.add(session);
    return new SshCall(session, this.target, frame, async (isReady) => {
      stopWatching();
      this.#lasting.delete(session);
      if (isReady && !this.#closed) this.#idle.keep(session);
      else await session.close();
      free();
    });
  }

  /** Waits for a place in the pool. The pool does not close the connection until the result is disposed. */
  async reserve(signal: AbortSignal): Promise<Disposable> {
    const { granted, release } = this.#settings.pool.lease(this);
    await unlessInterrupted(granted, this.target, signal).catch((error: unknown) => {
      release();
      throw error;
    });
    return { [Symbol.dispose]: release };
  }

  /** Other sockets of this host may have names that start with this path. */
  get socketPath(): string {
    return this.#settings.socketPath;
  }

  /** Returns when ssh has started, unless it has to wait for other hosts. */
  async connectAhead(signal: AbortSignal): Promise<void> {
    if (this.#settings.pool.isFull) return;
    this.#connectInTurn(signal).catch(() => undefined);
    await new Promise((started) => setImmediate(started));
  }

  /** Connects, and keeps the connection outside the pool's limit until `close`. */
  stayConnected(signal: AbortSignal): Promise<void> {
    this.#settings.pool.exempt(this);
    return this.#connectInTurn(signal);
  }

  async #connectInTurn(signal: AbortSignal): Promise<void> {
    using _place = await this.reserve(signal);
    await this.#connect(signal);
  }

  /** Whether the host has accepted the connection. The login may still be under way. */
  get isConnected(): boolean {
    return this.#login?.isAccepted ?? existsSync(this.#settings.socketPath);
  }

  /**
   * For a caller that found an idle session dead, or that does not repeat its request.
   * An idle session may have lost its connection.
   */
  closeIdleSessions(): Promise<void> {
    return this.#idle.closeAll();
  }

  /** A session whose programs run as root. Idle sessions come first, so there are never more sessions than slots. */
  async #rootSession(signal: AbortSignal): Promise<SshSession> {
    throwIfInterrupted(this.target, signal);
    const idle = this.#idle.take();
    if (idle !== undefined) return idle;
    await this.#connect(signal);
    const password = needsSudo(this.target) ? this.#settings.sudoPassword : undefined;
    if (password === undefined) return this.#startSession();
    const become = (): Promise<SshSession> => this.#become(password, signal);
    return this.#isLetIn ? become() : this.#first(become);
  }

  async #become(password: string, signal: AbortSignal): Promise<SshSession> {
    throwIfInterrupted(this.target, signal);
    if (this.#refusal !== undefined) throw this.#refusal;
    const session = this.#startSession();
    const stopWatching = killOnAbort(session, signal);
    try {
      const verdict = await session.become(password, { tell: (_target, send) => this.#tellIfKnown(send) });
      if (verdict === 'in') this.#isLetIn = true;
      else if (verdict !== 'lost') throw (this.#refusal = verdict.error);
      return session;
    } catch (error) {
      // Does not wait for the end of sudo, which may still wait for another password.
      void session.close();
      throw error;
    } finally {
      stopWatching();
    }
  }

  /** Anybody on the way can show a new host key, and the password may also be that of all other nodes. */
  async #tellIfKnown(send: () => Promise<SudoVerdict>): Promise<SudoVerdict> {
    const { unchecked } = this.keys;
    if (unchecked !== undefined) return { error: notToldStranger(this.target, unchecked), isOfPassword: false };
    return await this.#settings.sudoAttempts.tell(this.target, send);
  }

  /** Closes the shared connection, even if it is still being opened. Scripts on the host continue. */
  async close(): Promise<void> {
    this.#closed = true;
    // Requests that wait for their turn now fail.
    this.#settings.pool.exempt(this);
    await this.disconnect();
  }

  async disconnect(): Promise<void> {
    for (const session of this.#lasting) session.kill();
    // The master holds the streams of all sessions. If the host is silent, they close only with the master.
    await Promise.all([this.#idle.closeAll(), this.#closeMaster()]);
  }

  async #closeMaster(): Promise<void> {
    this.#login?.end();
    await this.#connecting?.catch(() => undefined);
    if (existsSync(this.#settings.socketPath)) await endMaster(this.#settings.socketPath);
  }

  /** sshd does not count forwarded connections as sessions. */
  async forward(port: number, signal: AbortSignal): Promise<Duplex> {
    await this.stayConnected(signal);
    const args = forwardArguments(this.target, this.#settings.socketPath, this.#extraArguments(), port);
    return forwardedStream(spawnSsh(args), this.target, port);
  }

  #startSession(): SshSession {
    const { socketPath, sudoPassword } = this.#settings;
    const remote = remoteCommand(this.target, sudoPassword !== undefined);
    const child = spawnSsh(sessionArguments(this.target, socketPath, this.#extraArguments(), remote));
    return new SshSession(child, this.target, this.meter);
  }

  /** ssh needs them if the shared connection has just ended. */
  #extraArguments(): readonly string[] {
    const { sshArguments, connectSeconds } = this.#settings;
    const use = { target: this.target, keys: this.keys, connectSeconds };
    const way = this.#route === undefined ? [] : routeArguments(this.#route, use);
    return [...connectWithin(connectSeconds), ...way, ...this.keys.ofHost(), ...sshArguments];
  }

  /**
   * Reserves the connection and one of its sessions. The caller must release them.
   * If the caller is interrupted while it waits, it leaves the queue.
   */
  async #slot(signal: AbortSignal, isLasting: boolean): Promise<() => void> {
    const lease = this.#settings.pool.lease(this);
    const taken = new Promise<() => void>((resolve) => {
      void this.#sessions(() => new Promise<void>((release) => resolve(release)));
    });
    const free = (): void => {
      lease.release();
      void taken.then((release) => release());
    };
    try {
      await unlessInterrupted(Promise.all([lease.granted, taken]), this.target, signal);
      if (isLasting) lease.release();
      return free;
    } catch (error) {
      free();
      throw error;
    }
  }

  async #connect(signal: AbortSignal): Promise<void> {
    // The master removes its socket when it ends. With a stale socket, ssh makes its own connection, which also works.
    // The socket appears before the login has returned the route, which sessions need.
    if (this.#connecting === undefined && existsSync(this.#settings.socketPath)) return;
    this.#connecting ??= this.#settings
      .connecting(() => this.#startMaster())
      .finally(() => {
        this.#connecting = undefined;
      });
    await unlessInterrupted(this.#connecting, this.target, signal);
  }

  async #startMaster(): Promise<void> {
    if (this.#closed) throw new AppError('interrupted', `the connection to ${this.target.name} was closed`);
    this.#login = new SshLogin(this.target, {
      ...this.#settings,
      keys: this.keys,
      loginMs: this.#settings.patience.loginMs,
    });
    this.#route = await this.#login.complete().finally(() => (this.#login = undefined));
  }
}

/** Returns a function that ends the watch. */
function killOnAbort(session: SshSession, signal: AbortSignal): () => void {
  const kill = (): void => session.kill();
  if (signal.aborted) kill();
  signal.addEventListener('abort', kill, { once: true });
  return () => signal.removeEventListener('abort', kill);
}

export function throwIfInterrupted(target: HostTarget, signal: AbortSignal): void {
  if (signal.aborted)
    throw new AppError('interrupted', `interrupted while working on ${target.name}`, { retry: 'safe' });
}

export async function unlessInterrupted<T>(work: Promise<T>, target: HostTarget, signal: AbortSignal): Promise<T> {
  const settled = new AbortController();
  const interrupted = new Promise<void>((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => resolve(), { once: true, signal: settled.signal });
  });
  try {
    await Promise.race([work, interrupted]);
    throwIfInterrupted(target, signal);
    return await work;
  } finally {
    settled.abort();
    work.catch(() => undefined);
  }
}

/** The streams of `ssh -W` as one. Destroying it ends ssh. */
function forwardedStream(child: SshProcess, { name }: HostTarget, port: number): Duplex {
  const stream = new Duplex({
    read: () => void child.stdout.resume(),
    // The end of ssh explains a failed write.
    write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
    final: (done) => void child.stdin.end(() => done()),
    destroy: (error, done) => {
      endSsh(child);
      // The master has its own copies of the streams.
      child.stdin.destroy();
      child.stdout.destroy();
      done(error);
    },
  });
  child.stdin.on('error', () => undefined);
  child.stdout.on('data', (chunk: Buffer) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  const failure = (stderr: string): AppError =>
    new AppError('host-unreachable', `${name} did not forward a connection to its port ${port}`, {
      details: lastLines(stderr),
    });
  sshEnd(child).then(
    ({ exitCode, stderr }) => (exitCode === 0 ? stream.push(null) : stream.destroy(failure(stderr))),
    (error: Error) => stream.destroy(error),
  );
  return stream;
}
