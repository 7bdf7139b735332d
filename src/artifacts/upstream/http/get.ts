import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions, SecureContext } from 'node:tls';
import { AppError } from '../../../errors/app-error.ts';
import { proxyFor } from './proxy-for.ts';

/** As in containerd, these also count for redirects. */
export interface TlsOptions {
  /** Certificates of a further CA, in PEM format. */
  readonly ca?: string | undefined;
  /** Accepts every certificate. */
  readonly isUnverified?: boolean | undefined;
}

export interface Get extends TlsOptions {
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly env: NodeJS.ProcessEnv;
  /** Called before each connection, with the server and its proxy in words. */
  readonly onServer: (words: string) => void;
  readonly onConnected: () => void;
}

const REDIRECTS = new Set([301, 302, 303, 307, 308]);
const MAX_REDIRECTS = 10;
/**
 * Node's default is 250 ms for each address of a name.
 * That is too short for a far or busy line (nodejs/node issue 54359).
 */
const CONNECTING = { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 3000 } as const;

/**
 * Sends a GET request, follows redirects, and returns the last answer with its bytes unchanged. Node's `fetch` does
 * not say which server failed. Throws the errors of Node's sockets.
 */
export async function get(first: URL, request: Get): Promise<IncomingMessage> {
  // The storage servers to which registries redirect must not see the token, and reject it.
  const { authorization: _token, ...anonymous } = request.headers;
  let url = first;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const answer = await send(url, url.origin === first.origin ? request : { ...request, headers: anonymous });
    // Another server must not name the address that gets the password.
    if (url.origin !== first.origin) delete answer.headers['www-authenticate'];
    const { location } = answer.headers;
    if (!REDIRECTS.has(answer.statusCode ?? 0) || location === undefined) return answer;
    answer.destroy();
    url = redirected(url, location);
  }
  throw new AppError('artifact-failed', `${first.href} redirects more than ${MAX_REDIRECTS} times`);
}

/** Some files have no other protection than TLS, so a redirect may not end it. */
function redirected(from: URL, location: string): URL {
  const to = URL.parse(location, from.href);
  if (to !== null && (to.protocol === 'https:' || to.protocol === from.protocol)) return to;
  throw new AppError('artifact-failed', `${from.origin}${from.pathname} redirects to an address that is not https`);
}

/** By private CA. Each one parses all public CAs again, which is too slow for every connection. */
const contexts = new Map<string, SecureContext>();

/** Node's option `ca` replaces all other CAs. Like Node, this ignores a file of extra CAs that cannot be read. */
async function tlsOf({ ca, isUnverified, env }: Get): Promise<ConnectionOptions> {
  if (isUnverified === true) return { rejectUnauthorized: false };
  if (ca === undefined) return {};
  const { createSecureContext, rootCertificates } = await import('node:tls');
  const extra = await readFile(env['NODE_EXTRA_CA_CERTS'] ?? '', 'utf8').catch(() => []);
  const secureContext = contexts.get(ca) ?? createSecureContext({ ca: [rootCertificates, extra, ca].flat() });
  contexts.set(ca, secureContext);
  // Node keeps open connections apart by `ca`.
  return { ca, secureContext };
}

async function send(url: URL, request: Get): Promise<IncomingMessage> {
  const { headers, signal, env, onServer, onConnected } = request;
  const tls = await tlsOf(request);
  const proxy = proxyFor(url, env);
  onServer(proxy === undefined ? url.host : `${url.host} through the proxy ${proxy.host}`);
  const client = url.protocol === 'https:' ? await import('node:https') : await import('node:http');
  const agent = proxy && (await import('./proxy-agent.ts')).agentFor(url, proxy, { ...CONNECTING, signal });
  return new Promise((resolve, reject) => {
    client
      .get(url, { ...CONNECTING, ...tls, headers: { 'user-agent': 'kubewright', ...headers }, signal, agent }, resolve)
      .on('socket', (socket) => (socket.connecting ? socket.once('connect', onConnected) : onConnected()))
      .on('error', reject);
  });
}
