import { execFileSync } from 'node:child_process';
import { createHash, generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Provider from 'oidc-provider';

const OIDC_CLIENT = 'kubernetes';
const REDIRECT = 'https://client.invalid/done';
const MOST_REDIRECTS = 12;

/** An identity provider on this host, with a CA of its own. Every user is in the group `developers`. */
export interface OidcServer extends AsyncDisposable {
  readonly issuer: string;
  /** As PEM. */
  readonly ca: string;
  /** Logs in as a browser would, and returns the ID token. */
  readonly login: (user: string) => Promise<string>;
}

function makeCertificates(directory: string, address: string): Readonly<Record<'ca' | 'cert' | 'key', string>> {
  const make = (name: string, ...words: readonly string[]): unknown => {
    const pair = [
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:P-256',
      '-nodes',
      '-keyout',
      `${name}.key`,
      '-out',
      `${name}.crt`,
    ];
    return execFileSync('openssl', ['req', '-x509', '-days', '2', '-subj', `/CN=${name}`, ...pair, ...words], {
      cwd: directory,
      stdio: 'pipe',
    });
  };
  make('oidc-ca');
  make(
    'oidc',
    '-CA',
    'oidc-ca.crt',
    '-CAkey',
    'oidc-ca.key',
    '-addext',
    `subjectAltName=IP:${address}`,
    '-addext',
    'basicConstraints=CA:FALSE',
  );
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
  return { ca: read('oidc-ca.crt'), cert: read('oidc.crt'), key: read('oidc.key') };
}

/** Starts the server at an address of this host. */
export async function startOidcServer(directory: string, address: string): Promise<OidcServer> {
  const { ca, ...pair } = makeCertificates(directory, address);
  const server = createServer(pair).listen(0, address);
  await once(server, 'listening');
  const issuer = `https://${address}:${(server.address() as AddressInfo).port}`;
  const provider = new Provider(issuer, {
    clients: [{ client_id: OIDC_CLIENT, token_endpoint_auth_method: 'none', redirect_uris: [REDIRECT] }],
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    claims: { openid: ['sub', 'groups'] },
    conformIdTokenClaims: false,
    cookies: { keys: [randomUUID()] },
    findAccount: (_context: unknown, accountId: string) => ({
      accountId,
      claims: () => ({ sub: accountId, groups: ['developers'] }),
    }),
  });
  const handle = provider.callback();
  server.on('request', (asked: IncomingMessage, answer: ServerResponse) => void handle(asked, answer));
  const close = async (): Promise<void> => {
    server.close().closeAllConnections();
    await once(server, 'close');
  };
  return { issuer, ca, login: (user) => logIn(issuer, ca, user), [Symbol.asyncDispose]: close };
}

/** The authorization code flow with PKCE, through the forms for the login and the consent. */
async function logIn(issuer: string, ca: string, user: string): Promise<string> {
  const cookies = new Map<string, string>();
  const ask = async (
    path: string,
    form?: Readonly<Record<string, string>>,
  ): Promise<{ readonly next: string; readonly body: string }> => {
    const headers = { cookie: [...cookies.values()].join('; '), 'content-type': 'application/x-www-form-urlencoded' };
    const asked = request(new URL(path, issuer), { ca, headers, method: form === undefined ? 'GET' : 'POST' }).end(
      form && String(new URLSearchParams(form)),
    );
    const [answer] = (await once(asked, 'response')) as [IncomingMessage];
    for (const [cookie = ''] of (answer.headers['set-cookie'] ?? []).map((line) => line.split(';')))
      cookies.set(cookie.split('=')[0] ?? '', cookie);
    return { next: answer.headers.location ?? '', body: await text(answer) };
  };
  const verifier = randomUUID() + randomUUID();
  const client = { client_id: OIDC_CLIENT, redirect_uri: REDIRECT };
  const challenge = {
    code_challenge: createHash('sha256').update(verifier).digest('base64url'),
    code_challenge_method: 'S256',
  };
  let place =
    '/auth?' + String(new URLSearchParams({ ...client, ...challenge, response_type: 'code', scope: 'openid' }));
  for (let left = MOST_REDIRECTS; left > 0 && !place.startsWith(REDIRECT); left -= 1) {
    const { next, body } = await ask(place);
    const prompt = /name="prompt" value="(\w+)"/.exec(body)?.[1];
    place = prompt === undefined ? next : (await ask(place, { prompt, login: user, password: 'any' })).next;
  }
  const { body } = await ask('/token', {
    ...client,
    grant_type: 'authorization_code',
    code: new URL(place, issuer).searchParams.get('code') ?? '',
    code_verifier: verifier,
  });
  const { id_token: token } = JSON.parse(body) as { readonly id_token?: string };
  if (token === undefined) throw new Error(`the identity provider gave no token: ${body}`);
  return token;
}

/** An AuthenticationConfiguration for this provider. It leaves anonymous clients only what the cluster needs. */
export function authenticationFor({ issuer, ca }: OidcServer, prefix = 'oidc:'): object {
  const paths = ['/healthz', '/livez', '/readyz', '/api/v1/namespaces/kube-public/configmaps/cluster-info'];
  return {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AuthenticationConfiguration',
    anonymous: { enabled: true, conditions: paths.map((path) => ({ path })) },
    jwt: [
      {
        issuer: { url: issuer, audiences: [OIDC_CLIENT], certificateAuthority: ca },
        claimMappings: { username: { claim: 'sub', prefix }, groups: { claim: 'groups', prefix } },
      },
    ],
  };
}
