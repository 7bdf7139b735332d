import type { S3ServiceError, S3mini } from 's3mini';
import { AppError } from '../../../errors/app-error.ts';
import { bucketUrl } from '../../../spec/bucket-url.ts';
import { isRegion } from '../../../spec/url-forms.ts';
import { pollUntil } from '../../../util/poll.ts';

const REQUEST_MS = 300_000;
const ATTEMPTS = 5;
const PAUSE_MS = 1000;
const REDIRECTS: readonly number[] = [301, 302, 307, 308];

export interface S3Access {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly bucket: string;
  readonly region: string;
  /** Absent for AWS, whose server depends on the region. */
  readonly server?: string | undefined;
}

/**
 * Requests to one bucket. Repeats those that fail for a passing reason,
 * and follows the store to another region or address.
 */
export class S3Session {
  #access: S3Access;
  /** The address of the bucket, if the store has named one. */
  #redirected: string | undefined;
  #moves = 0;
  readonly #signal: AbortSignal | undefined;

  constructor(access: S3Access, signal?: AbortSignal) {
    this.#access = access;
    this.#signal = signal;
  }

  /** A session at the same place that no signal ends. */
  uninterrupted(): S3Session {
    const session = new S3Session(this.#access);
    session.#redirected = this.#redirected;
    return session;
  }

  /** `send` must be safe to repeat. Throws the error of the last attempt. */
  async request<T>(send: (store: S3mini) => Promise<T>): Promise<T> {
    const signal = this.#signal;
    let attempts = 0;
    const attempt = async (): Promise<{ readonly value: T } | undefined> => {
      const [store, moves] = [await this.#store(), this.#moves];
      try {
        return { value: await send(store) };
      } catch (cause) {
        attempts += 1;
        if (attempts >= ATTEMPTS || signal?.aborted === true) throw cause;
        if (this.#moves > moves) return attempt();
        if (!isPassing(cause)) throw cause;
        return undefined;
      }
    };
    return (
      await pollUntil(attempt, {
        what: 'the object store',
        deadlineMs: Number.POSITIVE_INFINITY,
        everyMs: PAUSE_MS,
        ...(signal !== undefined && { signal }),
      })
    ).value;
  }

  get #endpoint(): string {
    const { bucket, region, server } = this.#access;
    return this.#redirected ?? bucketUrl(bucket, region, server);
  }

  async #store(): Promise<S3mini> {
    const { accessKeyId, secretAccessKey, region } = this.#access;
    const endpoint = this.#endpoint;
    // A signature is valid for one host and one region. `fetch` would follow a redirect without making a new one.
    const noting: typeof fetch = async (input, init) => {
      const signal = AbortSignal.any([this.#signal, init?.signal].flatMap((each) => each ?? []));
      const response = await fetch(input, { ...init, signal, redirect: 'manual' });
      if (!response.ok) this.#follow(response, endpoint);
      return response;
    };
    return new (await library()).S3mini({
      accessKeyId,
      secretAccessKey,
      region,
      endpoint,
      requestAbortTimeout: REQUEST_MS,
      fetch: noting,
    });
  }

  #follow({ status, headers, url }: Response, endpoint: string): void {
    const region = headers.get('x-amz-bucket-region') ?? '';
    if (isRegion(region) && region !== this.#access.region) {
      this.#access = { ...this.#access, region };
      this.#moves += 1;
    }
    const redirected = REDIRECTS.includes(status) ? bucketAt(headers.get('location') ?? '', url, endpoint) : undefined;
    if (redirected === undefined) return;
    this.#redirected = redirected;
    this.#moves += 1;
  }
}

/** The address of the bucket in a redirect. Undefined if it leads to another object, or from HTTPS to HTTP. */
function bucketAt(location: string, asked: string, endpoint: string): string | undefined {
  if (!URL.canParse(location)) return undefined;
  const [to, from] = [new URL(location), new URL(asked)];
  const key = from.pathname.slice(new URL(endpoint).pathname.replace(/\/$/, '').length);
  return ['https:', from.protocol].includes(to.protocol) && to.pathname.endsWith(key)
    ? `${to.origin}${to.pathname.slice(0, -key.length)}`
    : undefined;
}

/** The store's answer that caused an error, if it sent one. */
export function answerIn(error: unknown): S3ServiceError | undefined {
  if (!(error instanceof Error)) return undefined;
  return 'status' in error && 'serviceCode' in error ? (error as S3ServiceError) : answerIn(error.cause);
}

/** Faults of the network, and answers that ask for another try. */
function isPassing(error: unknown): boolean {
  const answer = answerIn(error);
  return (
    answer === undefined ||
    answer.status >= 500 ||
    [408, 429].includes(answer.status) ||
    ['RequestTimeout', 'BadDigest'].includes(answer.serviceCode ?? '')
  );
}

/**
 * Loaded only when it is needed. In a checkout whose packages are older than its sources,
 * all other commands still work.
 */
async function library(): Promise<{ readonly S3mini: typeof S3mini }> {
  try {
    return await import('s3mini');
  } catch (cause) {
    throw new AppError('program-missing', 'the npm package s3mini is not installed', {
      hint: 'install kubewright again, or run make setup in its checkout',
      cause,
    });
  }
}
