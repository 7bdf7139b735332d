import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { connect as connectTcp, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { membership } from '../../src/model/membership.ts';
import { API_PROXY_CA, apiProxyFiles } from '../../src/planners/files/api-proxy.ts';
import { API_PROXY_SOCKET } from '../../src/shell/remote-paths.ts';
import { selfSigned } from '../lab-support/openssl.ts';
import { Daemons } from '../lab-support/daemons.ts';

const HOST = 'api.demo.kubewright.internal';
const SYSTEM_PATH = `${process.env['PATH'] ?? ''}:/usr/sbin`;
const hasHaproxy = spawnSync('haproxy', ['-v'], { env: { ...process.env, PATH: SYSTEM_PATH } }).status === 0;

let directory = '';
const daemons = new Daemons();
const ended: (() => unknown)[] = [];
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'kw-proxy-'));
  for (const name of ['cluster', 'stranger'])
    selfSigned(`/CN=${name}`, {
      key: join(directory, `${name}.key`),
      certificate: join(directory, `${name}.crt`),
      days: 2,
      names: `DNS:${HOST}`,
    });
});
afterEach(async () => {
  for (const end of ended.splice(0)) await end();
  await daemons.stopAll();
});
afterAll(() => rmSync(directory, { recursive: true }));

/** An API server that is ready if `isReady` returns true. */
async function apiServer(name: 'cluster' | 'stranger', state: { isReady: boolean }): Promise<number> {
  const [key, cert] = ['key', 'crt'].map((kind) => readFileSync(join(directory, `${name}.${kind}`)));
  const server: Server = createServer({ key, cert }, (_request, response) =>
    response.writeHead(state.isReady ? 200 : 500).end(),
  );
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ended.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

async function freePort(): Promise<number> {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

/** The proxy of a control plane with this configuration, but other paths. Resolves after its first checks. */
async function proxyTo(ports: readonly number[]): Promise<number> {
  const port = await freePort();
  const upstreams = membership(
    ports.map((to, index) => ({ name: `cp-${index + 1}`, address: '127.0.0.1', port: to })),
    ({ name }) => name,
  );
  const text =
    apiProxyFiles({ role: 'control-plane', endpoint: { host: HOST, port }, upstreams } as unknown as Parameters<
      typeof apiProxyFiles
    >[0])[0]?.text ?? '';
  const [file, socket] = [join(directory, `${port}.cfg`), join(directory, `${port}.sock`)];
  writeFileSync(
    file,
    text
      .replace(/^ {2}(user|group) .*\n/gm, '')
      .replaceAll(API_PROXY_CA, join(directory, 'cluster.crt'))
      .replaceAll(API_PROXY_SOCKET, socket),
  );
  daemons.start('haproxy', ['-db', '-f', file], { env: { ...process.env, PATH: SYSTEM_PATH } });
  await until('the first checks', async () => {
    const said = await askSocket(socket);
    return said !== '' && !said.includes('INI,');
  });
  return port;
}

async function askSocket(path: string): Promise<string> {
  const socket = connectTcp(path);
  let said = '';
  socket
    .on('data', (data) => (said += data.toString()))
    .on('error', () => undefined)
    .end('show stat\n');
  // It is not there yet while the proxy starts.
  await once(socket, 'close').catch(() => undefined);
  return said;
}

async function until(what: string, isSo: () => Promise<boolean> | boolean): Promise<void> {
  await daemons.pollUntil(async () => ((await isSo()) ? true : undefined), {
    what,
    deadlineMs: 20_000,
    everyMs: 50,
  });
}

/** The name in the certificate of the server that answers at the proxy, or nobody. */
async function whoAnswers(port: number): Promise<{ readonly who: string; readonly socket: TLSSocket }> {
  const socket = connect({ port, host: '127.0.0.1', servername: HOST, rejectUnauthorized: false });
  await Promise.race([once(socket, 'secureConnect'), once(socket, 'close')]).catch(() => undefined);
  ended.push(() => socket.destroy());
  return { who: String(socket.getPeerCertificate()?.subject?.CN ?? 'nobody'), socket };
}

describe.skipIf(!hasHaproxy)('the API proxy of a node, with a real HAProxy', () => {
  it('gives no connection to who has no certificate of this cluster, even if nobody is ready', async () => {
    const port = await proxyTo([
      await apiServer('stranger', { isReady: true }),
      await apiServer('cluster', { isReady: false }),
    ]);
    const answers = await Promise.all(Array.from({ length: 8 }, () => whoAnswers(port)));
    expect(new Set(answers.map(({ who }) => who))).toEqual(new Set(['cluster']));
    const alone = await proxyTo([await apiServer('stranger', { isReady: true })]);
    expect((await whoAnswers(alone)).who).toBe('nobody');
  });

  it('takes connections back from servers that are not ready as soon as one is', async () => {
    const [first, second] = [{ isReady: false }, { isReady: false }];
    const port = await proxyTo([await apiServer('cluster', first), await apiServer('cluster', second)]);
    const { who, socket } = await whoAnswers(port);
    expect(who).toBe('cluster');
    second.isReady = true;
    await until('the old connection to be closed', () => socket.destroyed);
    expect((await whoAnswers(port)).who).toBe('cluster');
  });
});
