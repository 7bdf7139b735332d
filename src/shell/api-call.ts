/** A request of the workstation to an API server. It is a GET, or a write that the server only tries. */
export interface ApiCall {
  /** With its query. */
  readonly path: string;
  /** The media type of the answer. Default: JSON. */
  readonly accept?: string | undefined;
  readonly dryRun?: DryWrite;
}

export type DryWrite =
  | { readonly method: 'DELETE' }
  | {
      readonly method: 'POST' | 'PATCH';
      /** The media type of the body, after `application/`. */
      readonly type: string;
      readonly body: unknown;
      /** The user to impersonate. */
      readonly asUser?: string;
    };

export interface ApiReply {
  /** 0 if there is no whole answer. */
  readonly status: number;
  /** The body, or why there is no answer. */
  readonly text: string;
  /** The texts of the header `Warning`, if there are any. */
  readonly warnings?: readonly string[];
  /** `refused`: no connection was made. `late`: the server was silent. `cut`: the answer broke off. */
  readonly failure?: 'refused' | 'late' | 'cut';
}

export interface HttpRequest {
  readonly method: 'GET' | DryWrite['method'];
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

/** These subresources pass a request on to another program, which knows no dry runs. */
const PASSED_ON = /^\/api\/v1\/(namespaces\/[^/]+\/(pods|services)|nodes)\/[^/]+\/(proxy|exec|attach|portforward)\b/;

/** The only place that turns a call into HTTP. No call gives a write without `dryRun=All`. */
export function httpRequestOf({ path, accept = 'application/json', dryRun }: ApiCall): HttpRequest {
  if (dryRun === undefined) return { method: 'GET', path, headers: { accept } };
  const { pathname, search } = new URL(`https://kubernetes${path}`);
  if (PASSED_ON.test(decodeURIComponent(pathname))) throw new TypeError(`${pathname} has no dry run`);
  const tried = { method: dryRun.method, path: `${pathname}?dryRun=All${search.replace('?', '&')}` };
  // The API server ignores the query of a deletion that has a body.
  if (dryRun.method === 'DELETE')
    return { ...tried, headers: { accept, 'content-type': 'application/json' }, body: { dryRun: ['All'] } };
  const { type, body, asUser } = dryRun;
  const user = asUser === undefined ? {} : { 'impersonate-user': asUser };
  return { ...tried, headers: { accept, 'content-type': `application/${type}`, ...user }, body };
}
