// The API client through the real ssh and openssl, against a server in this process.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse, type Http2Session } from 'node:http2';
import { createServer as createHttp1Server } from 'node:https';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { ApiReader } from '../../src/app/fleet/api-reader.ts';
import { anyOf } from '../../src/app/fleet/api-servers.ts';
import type { Named } from '../../src/facts/api/api-lists.ts';
import { ADMIN_LOGIN_SCRIPT } from '../../src/facts/api/api-login.ts';
import type { ApiOptions, Host, HostTarget } from '../../src/hosts/host.ts';
import { openSshHosts, type OpenSshOptions } from '../../src/hosts/open-ssh-hosts.ts';
import type { ApiCall } from '../../src/shell/api-call.ts';
import { hostLayout } from '../../src/shell/remote-paths.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { movedScript } from '../artifacts/moved-script.ts';
import { EC_KEY, openssl, selfSigned } from '../lab-support/openssl.ts';
import { containing, makeKey, program, startHostBench, type HostBench } from './host-bench.ts';
import { startSshTestServer } from './ssh-test-server.ts';

const { signal } = new AbortController();
let bench: HostBench;
const file = (name: string): string => join(bench.root, name);
const ADMIN_CONF = 'etc/kubernetes/admin.conf';

function issue(name: string, signer: string, extension: string): void {
  const signed = ['-CA', file(`${signer}.crt`), '-CAkey', file(`${signer}.key`), '-addext', extension];
  const files = ['-keyout', file(`${name}.key`), '-out', file(`${name}.crt`)];
  openssl('req', '-x509', ...EC_KEY, '-subj', `/CN=${name}`, ...signed, ...files);
}

beforeAll(async () => {
  bench = await startHostBench((root) => `${join(root, 'bin')}:/usr/bin:/bin`);
  mkdirSync(file('etc/kubernetes/pki'), { recursive: true });
  for (const name of ['root', 'stranger'])
    selfSigned(`/CN=${name}`, { key: file(`${name}.key`), certificate: file(`${name}.crt`) });
  // The node has only the intermediate CA, as in a company.
  issue('ca', 'root', 'basicConstraints=critical,CA:true');
  writeFileSync(file('etc/kubernetes/pki/ca.crt'), readFileSync(file('ca.crt')));
  for (const name of ['server', 'admin', 'renewed']) issue(name, 'ca', 'subjectAltName=DNS:kubernetes');
  issue('misnamed', 'ca', 'subjectAltName=DNS:other');
  issue('foreign', 'stranger', 'subjectAltName=DNS:kubernetes');
});
beforeEach(() => rmSync(file(ADMIN_CONF), { force: true }));
afterAll(() => bench.close());

function writeLogin(server: string, user = 'admin'): void {
  const data = (name: string): string => readFileSync(file(name)).toString('base64');
  const login = `    client-certificate-data: ${data(`${user}.crt`)}\n    client-key-data: ${data(`${user}.key`)}\n`;
  writeFileSync(file(ADMIN_CONF), `    server: https://${server}\n${login}`);
}

/** Makes this the API server of the node. Returns its address. */
async function listen(server: Server, address = '127.0.0.1'): Promise<string> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket.on('error', () => undefined)));
  await once(server.listen(0, address), 'listening');
  onTestFinished(() => void (server.close(), sockets.forEach((socket) => socket.destroy())));
  const at = `${address.includes(':') ? `[${address}]` : address}:${(server.address() as AddressInfo).port}`;
  writeLogin(at);
  return at;
}

const tlsOf = (name: string) => ({
  key: readFileSync(file(`${name}.key`)),
  cert: readFileSync(file(`${name}.crt`)),
  ca: ['ca', 'root'].map((each) => readFileSync(file(`${each}.crt`))),
  requestCert: true,
});

type Handler = (request: Http2ServerRequest, response: Http2ServerResponse) => void;
const echo: Handler = (request, response) =>
  void text(request).then(
    (body) => request.url === '/hangs' || response.end(`${request.method} ${request.url}${body}`),
  );

async function serve(handler = echo, { name = 'server', address = '127.0.0.1' } = {}) {
  const sessions: Http2Session[] = [];
  const server = createSecureServer(tlsOf(name), handler).on('session', (session) => sessions.push(session));
  return { sessions, at: await listen(server, address) };
}

function open(options: Partial<OpenSshOptions> = {}, ...changes: readonly Partial<HostTarget>[]) {
  const targets = (changes.length > 0 ? changes : [{}]).map((change) => ({ ...bench.target, ...change }));
  const opened = openSshHosts(targets, { signal, layout: bench.layout, ...options });
  onTestFinished(async () => await opened[Symbol.asyncDispose]());
  return { ...opened, host: opened.hosts.get('cp-1')! };
}

const send = (host: Host, call: string | ApiCall, options: Partial<ApiOptions> = {}) =>
  host.api!(typeof call === 'string' ? { path: call } : call, {
    ...{ signal, timeoutMs: 60_000, login: movedScript(bench.root, ADMIN_LOGIN_SCRIPT) },
    ...options,
  });

const relaysTo = (at: string): readonly string[] =>
  execFileSync('ps', ['-ewwo', 'args'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.startsWith(`openssl s_client -connect ${at} `));
const until = (what: string, isMet: () => boolean) =>
  pollUntil(async () => isMet() || undefined, { what, deadlineMs: 30_000, everyMs: 50 });

test('many calls share one session, which leaves no key and no process', async () => {
  const { sessions, at } = await serve();
  const opened = open();
  const paths = Array.from({ length: 150 }, (_, index) => `/${index}`);
  const replies = await Promise.all(paths.map((path) => send(opened.host, path)));
  expect(replies).toEqual(paths.map((path) => ({ status: 200, text: `GET ${path}` })));
  expect([sessions.length, opened.host.traffic().roundTrips, relaysTo(at).length]).toEqual([1, 1, 1]);
  expect(readdirSync(file('run/kubewright'))).toEqual([]);
  expect(await opened.host.read('echo beside', { signal, timeoutMs: 30_000 })).toBe('beside\n');
  await opened[Symbol.asyncDispose]();
  await until('the end of openssl', () => relaysTo(at).length === 0);
});

test('passes bytes that openssl knows as commands, through sudo with a password and a login that prints', async () => {
  const sudo = 'echo Welcome; printf %s "$3" >&2; read -r word; [ "$word" = right ] || exit 1; shift 4; exec "$@"';
  program(bench.root, 'sudo', `#!/bin/sh\n${sudo}\n`);
  await serve();
  const { host } = open({ sudoPassword: 'right' }, { user: 'ops' });
  for (const letter of ['Q', 'R', 'K']) {
    const body = letter.repeat(300_000);
    const reply = await send(host, { path: '/a', dryRun: { method: 'PATCH', type: 'json', body } });
    expect(reply.text === `PATCH /a?dryRun=All"${body}"`).toBe(true);
  }
});

test.each([
  ['without a password', 'shift 2', undefined],
  ['that wants no password, although one is given', 'shift 4', 'right'],
  ['with a password', 'printf %s "$3" >&2; read -r word; [ "$word" = right ] || exit 1; shift 4', 'right'],
])('works behind a bastion, and through sudo %s', async (_how, sudo, sudoPassword) => {
  program(bench.root, 'sudo', `#!/bin/sh\n${sudo}; exec "$@"\n`);
  const folder = mkdtempSync(file('bastion-'));
  const [hostKey, id] = [join(folder, 'host-key'), join(folder, 'id')];
  const [hostPublicKey, authorizedKey] = [makeKey(hostKey), makeKey(id)];
  const keys = { authorizedKey, hostKey: readFileSync(hostKey, 'utf8') };
  const bastion = await startSshTestServer({ ...keys, path: hostLayout.path });
  onTestFinished(() => bastion.close());
  writeFileSync(file('bastion-known'), `[127.0.0.1]:${bastion.port} ${hostPublicKey}\n`);
  const settings = ['HostName 127.0.0.1', `Port ${bastion.port}`, `UserKnownHostsFile ${file('bastion-known')}`];
  writeFileSync(file('config'), ['Host bastion', ...settings, 'User ops', `IdentityFile ${id}`, ''].join('\n'));
  const { at } = await serve();
  const opened = open({ sudoPassword, sshArguments: ['-F', file('config')] }, { user: 'ops', jump: 'bastion' });
  const body = 'x'.repeat(300_000);
  const calls = ['/a', { path: '/b', dryRun: { method: 'POST', type: 'json', body } } as const];
  const replies = await Promise.all(calls.map((call) => send(opened.host, call)));
  expect(replies.map((reply) => reply.text.replace(body, 'BODY'))).toEqual(['GET /a', 'POST /b?dryRun=All"BODY"']);
  expect([bastion.forwarded, bastion.commands]).toEqual([[`127.0.0.1:${bench.server.port}`], []]);
  await opened[Symbol.asyncDispose]();
  await until('the end of openssl', () => relaysTo(at).length === 0);
});

test('a list continues on another control plane if its API server hangs', async () => {
  const pageOf = (name: string, next: string): string =>
    JSON.stringify({ metadata: { continue: next }, items: [{ metadata: { name } }] });
  const hung = await serve(({ url }, response) => void (url === '/a?limit=500' && response.end(pageOf('1', 't'))));
  const spare = await serve(({ url }, response) => response.end(pageOf(url, '')));
  const { hosts } = open({}, {}, { name: 'cp-2' });
  // Both nodes have the same files. Only the request that hangs gets a short limit.
  const nodeWith = (name: string, at: string): Host => ({
    ...hosts.get(name)!,
    api: (call, options) => {
      const login = movedScript(bench.root, options.login).replace('mkfifo', `own=${at}\nmkfifo`);
      const timeoutMs = at === hung.at && call.path.includes('continue') ? 200 : 60_000;
      return hosts.get(name)!.api!(call, { ...options, login, timeoutMs });
    },
  });
  const host = anyOf(nodeWith('cp-1', hung.at), [nodeWith('cp-2', spare.at)]);
  using reader = new ApiReader(host, { topic: { id: 'cluster' }, signal, timeoutMs: 100_000 });
  const names = await reader.list({ path: '/a', keep: ({ metadata }: Named) => [metadata.name] });
  expect(names).toEqual(['1', '/a?limit=500&continue=t']);
});

test.each([2, 1])('returns the warnings of an answer over HTTP/%i', async (version) => {
  const warn: Handler = (_request, response) =>
    void response
      .writeHead(200, { warning: ['299 - "pods in \\"a\\", 299 - \\"b\\""', '299 - "p: c, d"'] as never })
      .end();
  await (version === 2 ? serve(warn) : listen(createHttp1Server(tlsOf('server'), warn as never)));
  expect((await send(open().host, '/')).warnings).toEqual(['pods in "a", 299 - "b"', 'p: c, d']);
});

test('asks for gzip, and stops an answer that grows too large', async () => {
  const packed = gzipSync(Buffer.alloc(8_000_000, 'a'));
  await serve(({ headers }, response) =>
    response.writeHead(200, { 'content-encoding': String(headers['accept-encoding']) }).end(packed),
  );
  const { host } = open();
  let total = 0;
  const onBytes = (bytes: number): void => {
    if ((total += bytes) > 1_000_000) throw new Error('too much');
  };
  await expect(send(host, '/', { onBytes })).rejects.toThrow('too much');
  expect(total).toBeLessThan(4_000_000);
  expect((await send(host, '/')).text.length).toBe(8_000_000);
  expect(host.traffic().bytesReceived).toBeLessThan(100_000);
});

test('a request that hangs delays no other, and an abort ends it', async () => {
  await serve();
  const { host } = open();
  const stop = new AbortController();
  const stopped = send(host, '/hangs', { signal: stop.signal });
  expect(await send(host, '/a')).toMatchObject({ status: 200 });
  stop.abort();
  await expect(stopped).rejects.toMatchObject({ code: 'interrupted' });
  expect(await send(host, '/hangs', { timeoutMs: 200 })).toMatchObject({ status: 0, failure: 'late' });
});

test('openssl does not wait for a handshake that never comes', async () => {
  const server = createServer();
  const at = await listen(server);
  const stop = new AbortController();
  const { host } = open();
  const waiting = send(host, '/', { signal: stop.signal }).catch(() => undefined);
  await once(server, 'connection');
  expect(relaysTo(at)).toHaveLength(1);
  expect(await send(host, '/', { timeoutMs: 200 })).toMatchObject({ failure: 'late' });
  stop.abort();
  await waiting;
  await until('the end of openssl', () => relaysTo(at).length === 0);
});

test.each<readonly [string, (request: Http2ServerRequest, response: Http2ServerResponse) => unknown]>([
  ['a reset in the body', ({ stream }, response) => response.write('half', () => stream.destroy(new Error('reset')))],
  ['a server that ends', ({ stream }, response) => response.write('half', () => stream.session?.destroy())],
  ['a lost SSH connection', () => bench.server.cut()],
])('asks again after %s, but only once', async (_what, fail) => {
  let failures = 1;
  await serve((request, response) => void ((failures -= 1) >= 0 ? fail(request, response) : echo(request, response)));
  const { host } = open();
  expect(await send(host, '/a')).toEqual({ status: 200, text: 'GET /a' });
  failures = 2;
  const second = await send(host, '/a').catch((error: { code: string }) => ({ failure: error.code }));
  expect(['cut', 'host-unreachable']).toContain(second.failure);
  expect(failures).toBe(0);
});

test('connects again after a GOAWAY, and after a time without calls', async () => {
  const { sessions, at } = await serve((request, response) => {
    if (request.url === '/last') request.stream.session?.close();
    echo(request, response);
  });
  const { host } = open({ patience: { idleMs: 1000 } });
  expect([await send(host, '/last'), await send(host, '/a')]).toMatchObject([{ status: 200 }, { status: 200 }]);
  await until('the end of openssl', () => relaysTo(at).length === 0);
  expect([await send(host, '/a'), sessions.length]).toMatchObject([{ status: 200 }, 3]);
});

test('takes a new certificate of the node when the old one is rejected', async () => {
  let accepted = 'admin';
  const { at } = await serve((request, response) => {
    const { subject } = (request.socket as TLSSocket).getPeerCertificate();
    response.writeHead(subject.CN === accepted ? 200 : 401).end();
  });
  const { host } = open();
  expect((await send(host, '/')).status).toBe(200);
  accepted = 'renewed';
  expect((await send(host, '/')).status).toBe(401);
  writeLogin(at, 'renewed');
  expect((await send(host, '/')).status).toBe(200);
});

test.each<readonly [string, () => Promise<unknown>]>([
  ['there is no', async () => undefined],
  ['no connection to the API server: Connection refused', async () => writeLogin(await closedPort())],
  ['is not valid: hostname mismatch', () => serve(echo, { name: 'misnamed' })],
  ['is not valid: unable to', () => serve(echo, { name: 'foreign' })],
])('says why it cannot connect: %s', async (words, arrange) => {
  await arrange();
  const { status, failure, text: why } = await send(open().host, '/');
  expect([status, failure, why.toLowerCase()]).toEqual([0, 'refused', containing(words.toLowerCase())]);
});

async function closedPort(): Promise<string> {
  const server = createServer();
  const at = await listen(server);
  await once(server.close(), 'close');
  return at;
}

test('reaches a server on IPv6', async ({ skip }) => {
  await serve(echo, { address: '::1' }).catch(() => skip('this host has no IPv6'));
  expect(await send(open().host, '/a')).toEqual({ status: 200, text: 'GET /a' });
});

test('falls back to HTTP/1.1', async () => {
  await listen(createHttp1Server(tlsOf('server'), echo as never));
  const { host } = open();
  const deletion = { path: '/c', dryRun: { method: 'DELETE' } } as const;
  const replies = await Promise.all(['/a', '/b', deletion].map((call) => send(host, call)));
  expect(replies.map((reply) => reply.text)).toEqual(['GET /a', 'GET /b', 'DELETE /c?dryRun=All{"dryRun":["All"]}']);
  expect(await send(host, '/hangs', { timeoutMs: 200 })).toMatchObject({ failure: 'late' });
  expect((await send(host, '/d')).text).toBe('GET /d');
});

test('an idle connection to the API keeps no other host waiting', async () => {
  vi.stubEnv('KUBEWRIGHT_SSH_CONNECTIONS', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  await serve();
  const { hosts } = open({ patience: { idleMs: 600_000 } }, {}, { name: 'cp-2' });
  for (const name of ['cp-1', 'cp-2', 'cp-1']) expect((await send(hosts.get(name)!, '/a')).status).toBe(200);
});
