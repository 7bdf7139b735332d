import { AppError } from '../errors/app-error.ts';

const VARIABLE = 'KUBEWRIGHT_SSH_CONNECTIONS';
/** Through a jump host, these take less than 1 GB. A lower limit saves memory, but costs logins. */
const DEFAULT_LIMIT = 200;

/** How many hosts may be connected at the same time. Throws `usage` if the user's number is invalid. */
export function connectionLimit(): number {
  const text = process.env[VARIABLE]?.trim() ?? '';
  if (text === '') return DEFAULT_LIMIT;
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new AppError('usage', `${VARIABLE} is ${JSON.stringify(text)}, but must be a whole number above 0`, {
    hint: `set it to the number of nodes that may be connected at once, or unset it for ${DEFAULT_LIMIT}`,
  });
}

export interface Connection {
  /** Ends its processes. The next request logs in again. */
  disconnect(): Promise<void>;
}

/** One request's use of a connection. */
export interface Lease {
  /** Resolves when the connection may be opened. */
  readonly granted: Promise<void>;
  /** Call it also if the request stops waiting. */
  readonly release: () => void;
}

/**
 * Limits the number of open connections. Further hosts wait in order. For each of them, the pool closes the connection
 * that has been idle longest. It closes none while nobody waits, and never one that is in use.
 */
export class ConnectionPool {
  readonly #limit: number;
  /** The function that grants each unreleased lease. */
  readonly #leases = new Map<Connection, Set<() => void>>();
  readonly #waiting = new Set<Connection>();
  /** The least recently used is first. */
  readonly #open = new Set<Connection>();
  readonly #closing = new Set<Connection>();
  readonly #exempt = new Set<Connection>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  get isFull(): boolean {
    return this.#open.size + this.#closing.size >= this.#limit;
  }

  lease(connection: Connection): Lease {
    const leases = this.#leases.get(connection) ?? new Set();
    this.#leases.set(connection, leases);
    let grant = (): void => undefined;
    const granted = new Promise<void>((resolve) => leases.add((grant = resolve)));
    this.#ask(connection);
    const release = (): void => {
      if (!leases.delete(grant) || leases.size > 0) return;
      this.#leases.delete(connection);
      this.#waiting.delete(connection);
      if (this.#open.delete(connection)) this.#open.add(connection);
      this.#makeRoomSoon();
    };
    return { granted, release };
  }

  /** From now on, the connection does not count or wait, and the pool does not close it. */
  exempt(connection: Connection): void {
    this.#exempt.add(connection);
    this.#open.delete(connection);
    this.#waiting.delete(connection);
    this.#ask(connection);
  }

  /** Grants or queues the leases of a connection. One that is being closed asks again afterwards. */
  #ask(connection: Connection): void {
    if (this.#closing.has(connection)) return;
    if (this.#open.has(connection) || this.#exempt.has(connection)) this.#grant(connection);
    else if (this.#leases.has(connection)) this.#waiting.add(connection);
    for (const next of this.#waiting) {
      if (this.isFull) break;
      this.#waiting.delete(next);
      this.#open.add(next);
      this.#grant(next);
    }
    this.#makeRoomSoon();
  }

  #grant(connection: Connection): void {
    for (const grant of this.#leases.get(connection) ?? []) grant();
  }

  /** Not at once: a request that directly follows an answer, or one to all hosts, first takes the open connections. */
  #makeRoomSoon(): void {
    if (this.#waiting.size > 0) setImmediate(() => this.#makeRoom());
  }

  #makeRoom(): void {
    for (const connection of this.#open) {
      if (this.#closing.size >= this.#waiting.size) return;
      if (this.#leases.has(connection)) continue;
      this.#open.delete(connection);
      this.#closing.add(connection);
      const free = (): void => {
        this.#closing.delete(connection);
        this.#ask(connection);
      };
      // If ssh cannot be started, the next login reports that.
      connection.disconnect().then(free, free);
    }
  }
}
