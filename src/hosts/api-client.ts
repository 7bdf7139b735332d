import { AppError } from '../errors/app-error.ts';
import type { ApiCall, ApiReply } from '../shell/api-call.ts';
import { ApiConnection, socketPair, type HttpVersion, type Relay } from './api-connection.ts';
import type { ApiOptions } from './host.ts';
import { throwIfInterrupted, unlessInterrupted, type SshLink } from './ssh-link.ts';

const UNAUTHORIZED = 401;

type Link = Pick<SshLink, 'target' | 'socketPath' | 'reserve'>;
type OpenRelay = (login: string, signal: AbortSignal) => Promise<Relay>;

/** A connection with its users. */
interface Line {
  readonly opening: Promise<ApiConnection>;
  readonly closing: AbortController;
  readonly version: HttpVersion;
  connection?: ApiConnection;
  users: number;
  /** Of the last time without users. */
  expiry?: AbortSignal;
}

/** Sends the calls for one host. It connects when needed, and closes a connection that is not used. */
export class ApiClient {
  readonly #link: Link;
  readonly #idleMs: number;
  readonly #openRelay: OpenRelay;
  /** The connection for new calls, by login. */
  readonly #lines = new Map<string, Line>();
  #opened = 0;
  #version: HttpVersion = 2;

  constructor(link: Link, idleMs: number, openRelay: OpenRelay) {
    this.#link = link;
    this.#idleMs = idleMs;
    this.#openRelay = openRelay;
  }

  /** No call changes anything, so it is sent once more if its connection ends, or has an outdated login. */
  async send(call: ApiCall, options: ApiOptions): Promise<ApiReply> {
    using _place = await this.#link.reserve(options.signal);
    return (await this.#sendOnce(call, options, true)) ?? (await this.#sendOnce(call, options, false));
  }

  #sendOnce(call: ApiCall, options: ApiOptions, mayRepeat: true): Promise<ApiReply | undefined>;
  #sendOnce(call: ApiCall, options: ApiOptions, mayRepeat: false): Promise<ApiReply>;
  async #sendOnce(call: ApiCall, options: ApiOptions, mayRepeat: boolean): Promise<ApiReply | undefined> {
    const { login, signal } = options;
    const line = this.#lineFor(login);
    const wasOpen = line.connection !== undefined;
    line.users += 1;
    try {
      const connection = await unlessInterrupted(line.opening, this.#link.target, signal);
      options.onSent?.();
      const reply = await connection.send(call, options).catch((error: unknown) => {
        if (!mayRepeat || !(error instanceof AppError) || error.code !== 'host-unreachable') throw error;
        return undefined;
      });
      throwIfInterrupted(this.#link.target, signal);
      if (this.#isSpoiled(line, connection, reply)) this.#retire(login, line);
      const isOutdated = reply?.status === UNAUTHORIZED && wasOpen;
      return mayRepeat && (reply?.failure === 'cut' || isOutdated) ? undefined : reply;
    } finally {
      line.users -= 1;
      if (line.users === 0) this.#rest(login, line);
    }
  }

  /** Whether new calls need another connection. Also learns the version of HTTP for it. */
  #isSpoiled({ version }: Line, { spoken = version }: ApiConnection, reply: ApiReply | undefined): boolean {
    if (spoken !== version) this.#version = spoken;
    // The node may have got another certificate. After a silence, the connection may be dead.
    return spoken !== version || reply?.status === UNAUTHORIZED || reply?.failure === 'late';
  }

  #lineFor(login: string): Line {
    const kept = this.#lines.get(login);
    if (kept !== undefined && !kept.closing.signal.aborted && kept.connection?.isOpen !== false) return kept;
    const [closing, version] = [new AbortController(), this.#version];
    const line: Line = { opening: this.#connect(login, version, closing), closing, version, users: 0 };
    line.opening.then(
      (connection) => (line.connection = connection),
      () => closing.abort(),
    );
    this.#lines.set(login, line);
    return line;
  }

  async #connect(login: string, version: HttpVersion, closing: AbortController): Promise<ApiConnection> {
    const relay = await this.#openRelay(login, closing.signal);
    this.#opened += 1;
    const sockets = await socketPair(`${this.#link.socketPath}.a${this.#opened}`).catch(async (error: unknown) => {
      closing.abort();
      await relay.end();
      throw error;
    });
    return new ApiConnection(relay, sockets, version, closing);
  }

  #retire(login: string, line: Line): void {
    if (this.#lines.get(login) === line) this.#lines.delete(login);
  }

  #rest(login: string, line: Line): void {
    if (this.#lines.get(login) !== line || line.connection === undefined) return line.closing.abort();
    const expiry = AbortSignal.timeout(this.#idleMs);
    line.expiry = expiry;
    expiry.addEventListener('abort', () => {
      if (line.expiry === expiry && line.users === 0) line.closing.abort();
    });
  }
}
