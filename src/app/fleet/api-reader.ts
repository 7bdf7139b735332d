import type { ListMeta } from 'kubernetes-types/meta/v1.d.ts';
import { AppError } from '../../errors/app-error.ts';
import { METADATA_LIST, pathWith, type ApiList, type Named } from '../../facts/api/api-lists.ts';
import { ADMIN_LOGIN_SCRIPT } from '../../facts/api/api-login.ts';
import { whyFailed } from '../../facts/api/api-reads.ts';
import { unreadable } from '../../facts/observe/sections.ts';
import type { ApiTopic } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import { moreTimeHint, scaled } from '../../hosts/timeout-factor.ts';
import type { ApiCall, ApiReply } from '../../shell/api-call.ts';
import { pause, type PollClock } from '../../util/poll.ts';
import { ApiServers, type ApiHost } from './api-servers.ts';

const MIB = 1024 ** 2;
/** Items in a page, as in kubectl. */
const PAGE = 500;
/** For one list. Twice the number of pods that Kubernetes supports. */
const MOST_ITEMS = 300_000;
/** For the JSON of all lists of a reader: 150,000 pods of 55 KB. */
const LISTS_LIMIT_BYTES = 8 * 1024 * MIB;
/** For the pages that are in memory at once. Half of the longest text that Node can hold. */
const PAGES_LIMIT_BYTES = 256 * MIB;
const OTHERS_LIMIT_BYTES = 16 * MIB;

/** How long to go on after a request has failed. */
interface Persistence {
  readonly answerMs: number;
  /** After the status 429. An API server sends it while it is overloaded, or fills its caches after a start. */
  readonly pausesMs: readonly number[];
  /** After a silence, an answer that broke off, or an error of the server. For a list, they count for all pages. */
  readonly repeats: number;
}

/** Ends before the time limit of a look, except in `status`. The next control plane can then be asked. */
const HASTY: Persistence = { answerMs: 8000, pausesMs: [1000, 1000, 1000], repeats: 0 };
const PATIENT: Persistence = { answerMs: 30_000, pausesMs: [1000, 2000, 3000, 4000, 5000], repeats: 2 };

const ONCE = { pausesMs: [], repeats: 0 } as const;

/** It also fails without etcd. No webhook sees it. */
const READINESS: ApiCall = { path: '/readyz', accept: '*/*' };

const [OK, NOT_FOUND, EXPIRED, BUSY, FIRST_ERROR] = [200, 404, 410, 429, 500];

export interface ApiReading {
  readonly topic: ApiTopic;
  readonly signal: AbortSignal;
  /** For all requests to one API server, from the first that is sent. The user's factor applies. */
  readonly timeoutMs: number;
  /** A look gives up soon, unless the API server has sent the first page of a list. */
  readonly isLook?: boolean;
  /** For all answers that are not pages of lists, if 16 MiB are too few. */
  readonly limitBytes?: number;
  /** Default: as an administrator, to the API server on the same node. */
  readonly login?: string;
  readonly clock?: PollClock;
}

type Server = Pick<Host, 'api'>;

/** A call, and how to send it once. */
interface Request {
  readonly call: ApiCall;
  readonly sendTo: (server: Server) => Promise<ApiReply>;
}

interface Page {
  readonly metadata?: ListMeta;
  /** An empty list of metadata has `null`. */
  readonly items?: readonly Partial<Named>[] | null;
}

/**
 * Sends the requests of one question to the API server of a control plane, within common limits. Beyond them, its
 * methods throw `remote-failed`. They also throw the errors of `Host.api`. Disposing ends the open requests.
 * If that API server fails and the host has spares, the requests continue on one of them.
 */
export class ApiReader implements Disposable {
  readonly #servers: ApiServers;
  readonly #reading: ApiReading;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  #deadline: StallWatch | undefined;
  /** The server for which the time limit runs. */
  #timed: Server;
  #sinceMs = performance.now();
  readonly #bytes = { lists: 0, pages: 0, others: 0 };

  constructor(host: ApiHost, reading: ApiReading) {
    this.#servers = host.servers ?? new ApiServers(host);
    this.#timed = this.#servers.current;
    this.#reading = reading;
    this.#signal = AbortSignal.any([reading.signal, this.#ended.signal]);
  }

  /** How long it has used the current API server. */
  get elapsedMs(): number {
    return performance.now() - this.#sinceMs;
  }

  /** Sends a call, and repeats it only on another API server. The reply may have any status. */
  send(call: ApiCall, answerMs: number): Promise<ApiReply> {
    return this.#inTime(this.#persist(this.#requestFor(call, answerMs), ONCE, { failures: 0 }));
  }

  /** Repeats a read after a failure that may pass. The reply may have any status. */
  get(call: Omit<ApiCall, 'dryRun'>): Promise<ApiReply> {
    const persistence = this.#reading.isLook === true ? HASTY : PATIENT;
    return this.#inTime(this.#persist(this.#requestFor(call, persistence.answerMs), persistence, { failures: 0 }));
  }

  /** Throws `remote-failed` unless the API server has marked a page as the last one. */
  list<Kept>(list: ApiList<Kept>): Promise<readonly Kept[]> {
    return this.#inTime(this.#list(list, { failures: 0 }));
  }

  [Symbol.dispose](): void {
    this.#deadline?.[Symbol.dispose]();
    this.#ended.abort();
  }

  #requestFor(call: ApiCall, answerMs: number): Request {
    return { call, sendTo: (server) => this.#send(server, call, answerMs, this.#countOther) };
  }

  /** A continue token names a revision of etcd, so every API server of the cluster takes it. */
  async #list<Kept>(list: ApiList<Kept>, spent: { failures: number }): Promise<readonly Kept[]> {
    const kept: Kept[] = [];
    let token: string | undefined;
    let count = 0;
    do {
      const reply = await this.#page(list, token, spent);
      // etcd has compacted the revision of the earlier pages. The rest of a newer one would not fit them.
      if (reply.status === EXPIRED && (spent.failures += 1) <= PATIENT.repeats) return this.#list(list, spent);
      if (reply.status === NOT_FOUND && list.isOptional === true && token === undefined) return [];
      if (reply.status !== OK) throw failed(list.path, reply);
      const { items, next } = pageOf(list.path, reply.text);
      count += items.length;
      if (count > MOST_ITEMS) throw tooLarge(list.path);
      keepItems(list, items, kept);
      token = next;
    } while (token !== undefined);
    return kept;
  }

  #page(list: ApiList, token: string | undefined, spent: { failures: number }): Promise<ApiReply> {
    const path = pathWith(list.path, list, { limit: PAGE, continue: token });
    const call = { path, accept: list.isMetadata && METADATA_LIST };
    const persistence = this.#reading.isLook === true && token === undefined ? HASTY : PATIENT;
    const sendTo = (server: Server): Promise<ApiReply> => {
      let held = 0;
      const count = (bytes: number): void => {
        held += bytes;
        if ((this.#bytes.pages += bytes) > PAGES_LIMIT_BYTES)
          throw unreadable(`a page of ${list.path} has more than ${PAGES_LIMIT_BYTES} bytes`);
        if ((this.#bytes.lists += bytes) > LISTS_LIMIT_BYTES) throw tooLarge(list.path);
      };
      return this.#send(server, call, persistence.answerMs, count).finally(() => (this.#bytes.pages -= held));
    };
    return this.#persist({ call, sendTo }, persistence, spent);
  }

  async #persist(
    { call, sendTo }: Request,
    rule: Omit<Persistence, 'answerMs'>,
    spent: { failures: number },
  ): Promise<ApiReply> {
    const pausesMs = [...rule.pausesMs];
    for (;;) {
      const server = this.#servers.current;
      const reply = await sendTo(server).catch(async (error: unknown) => {
        if (!isLost(error) || !(await this.#leave(server))) throw error;
      });
      if (reply === undefined) continue;
      const mayPass = reply.status >= FIRST_ERROR || reply.failure === 'late' || reply.failure === 'cut';
      const isRepeated = mayPass && (spent.failures += 1) <= rule.repeats;
      if (await this.#leaveAfter(reply, call, server)) continue;
      const pauseMs = reply.status === BUSY ? pausesMs.shift() : undefined;
      if (!isRepeated && pauseMs === undefined) return reply;
      await this.#pause(pauseMs);
    }
  }

  #pause(pauseMs = 1000): Promise<void> {
    const { clock } = this.#reading;
    return pause(pauseMs, { what: 'the API server', signal: this.#signal, ...(clock && { clock }) });
  }

  /**
   * Changes to another server if this one is to blame for the reply. An error, or the silence of a dry run, may come
   * from a webhook, which would fail everywhere. So a server that is ready stays then.
   */
  async #leaveAfter({ status }: ApiReply, call: ApiCall, server: Server): Promise<boolean> {
    if ((status !== 0 && status < FIRST_ERROR) || !this.#servers.hasOtherThan(server)) return false;
    const isDoubtful = status !== 0 || call.dryRun !== undefined;
    if (isDoubtful && server === this.#servers.current && (await this.#isReady(server))) return false;
    return await this.#leave(server);
  }

  #leave(server: Server): Promise<boolean> {
    return this.#servers.leave(server, (spare) => this.#isReady(spare));
  }

  async #isReady(server: Server): Promise<boolean> {
    try {
      return (await this.#send(server, READINESS, HASTY.answerMs, this.#countOther)).status === OK;
    } catch (error) {
      if (!isLost(error)) throw error;
      return false;
    }
  }

  async #send(server: Server, call: ApiCall, timeoutMs: number, onBytes: (bytes: number) => void): Promise<ApiReply> {
    const { topic, login = ADMIN_LOGIN_SCRIPT } = this.#reading;
    if (server.api === undefined) throw new TypeError('this host has no client for the API');
    if (this.#timed !== this.#servers.current) {
      [this.#timed, this.#sinceMs] = [this.#servers.current, performance.now()];
      this.#deadline?.goesOn();
    }
    return await server.api(call, { signal: this.#signal, topic, login, timeoutMs, onBytes, onSent: this.#start });
  }

  readonly #countOther = (bytes: number): void => {
    const { limitBytes = OTHERS_LIMIT_BYTES } = this.#reading;
    if ((this.#bytes.others += bytes) > limitBytes)
      throw new AppError('remote-failed', `the API server answered with more than ${limitBytes} bytes`);
  };

  /** The wait for a connection, and the login, have their own limits. */
  readonly #start = (): void => {
    if (this.#deadline !== undefined || this.#signal.aborted) return;
    this.#deadline = new StallWatch(scaled(this.#reading.timeoutMs));
    this.#deadline.signal.addEventListener('abort', () => this.#ended.abort(), { once: true });
  };

  #inTime<T>(work: Promise<T>): Promise<T> {
    return work.catch((error: unknown) => {
      if (this.#deadline?.signal.aborted !== true || this.#reading.signal.aborted) throw error;
      const why = `the API server did not answer all requests within ${scaled(this.#reading.timeoutMs) / 1000} s`;
      throw new AppError('remote-failed', why, { retry: 'safe', hint: moreTimeHint() });
    });
  }
}

const isLost = (error: unknown): boolean =>
  error instanceof AppError && (error.code === 'host-unreachable' || error.code === 'sudo-refused');

const failed = (path: string, reply: ApiReply): AppError => new AppError('remote-failed', whyFailed(path, reply));

const tooLarge = (path: string): AppError =>
  new AppError(
    'remote-failed',
    `${path} is larger than kubewright supports: ${MOST_ITEMS} objects in a list, and ${LISTS_LIMIT_BYTES} bytes in all lists`,
  );

function pageOf(path: string, text: string): { items: readonly Partial<Named>[]; next: string | undefined } {
  let page: Page | null = null;
  try {
    page = JSON.parse(text) as Page | null;
  } catch {
    // The parser's message would quote the text.
  }
  const [items, next = ''] = [page?.items === null ? [] : page?.items, page?.metadata?.continue];
  if (!Array.isArray(items) || typeof next !== 'string' || !next.isWellFormed())
    throw unreadable(`${path} sent something that is not its next page`);
  return { items, next: next || undefined };
}

function keepItems<Kept>({ path, keep }: ApiList<Kept>, items: readonly Partial<Named>[], kept: Kept[]): void {
  try {
    for (const item of items) {
      if (typeof item.metadata?.name !== 'string') throw new TypeError('it has no name');
      kept.push(...keep(item as never));
    }
  } catch (cause) {
    throw unreadable(`${path} has an item that cannot be read: ${cause instanceof Error ? cause.message : ''}`);
  }
}
