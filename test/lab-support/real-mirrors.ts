import { execFileSync, spawn } from 'node:child_process';
import { X509Certificate, createSign } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { digestOf } from '../../src/artifacts/testing/publisher.ts';

/**
 * `servers`: one registry without TLS for each upstream registry.
 * `path`: one registry with their names in the path. Like Harbor, it has a private CA and gives tokens for a login.
 */
export type Layout = 'servers' | 'path';

export interface RealMirrors {
  /** The keys for the cluster file. */
  readonly spec: {
    readonly distribution: Readonly<Record<string, string>>;
    readonly registries: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  };
  /** `ADDRESS PORT` of every server. */
  readonly peers: readonly string[];
  /** Publishes bytes, or replaces them. Paths are those of upstream: `/HOST/FILE` or `/HOST/v2/REPOSITORY/...`. */
  put(path: string, bytes: Uint8Array): void;
  remove(file: string): void;
  close(): Promise<void>;
}

export const MIRROR_PASSWORD = 'kH7-mirror-3rW';
const LOGIN = `Basic ${btoa(`robot:${MIRROR_PASSWORD}`)}`;
const UPSTREAM = ['registry.k8s.io', 'ghcr.io', 'docker.io'];
const IN_REGISTRY = /^\/([^/]+)\/v2\/(.+)\/(manifests|blobs)\/([^/]+)$/;

interface Server {
  readonly host: string;
  close(): unknown;
}

/** Debian's docker-registry in a layout, and a plain server for files. */
export async function startRealMirrors(layout: Layout, address: string, directory: string): Promise<RealMirrors> {
  mkdirSync(directory, { recursive: true });
  const tls = layout === 'path' ? certificateFor(address, directory) : undefined;
  const files = new Map<string, Uint8Array>();
  const web = await serve(address, tls, ({ url = '', headers }, response) => {
    if (tls && headers.authorization !== LOGIN) return void response.writeHead(401).end();
    if (tls && url.startsWith('/token?')) return void response.end(JSON.stringify({ token: tokenFor(url, tls) }));
    return void response.writeHead(files.has(url) ? 200 : 404).end(files.get(url));
  });
  const auth = { realm: `https://${web.host}/token`, service: 'mirror', issuer: 'mirror' };
  const registries = await Promise.all(
    (tls ? ['all'] : UPSTREAM).map((name) =>
      startRegistry(join(directory, name), {
        http: { addr: `${address}:0`, ...(tls && { tls: { certificate: tls.certPath, key: tls.keyPath } }) },
        ...(tls && { auth: { token: { ...auth, rootcertbundle: tls.certPath } } }),
      }),
    ),
  );
  const servers = [web, ...registries];
  const credentials = { username: 'robot', password: { fromFile: join(directory, 'password') } };
  writeFileSync(credentials.password.fromFile, MIRROR_PASSWORD);
  const spec = tls
    ? {
        distribution: { fileMirror: `https://${web.host}`, imageMirror: `https://${registries[0]?.host}/mirror` },
        registries: Object.fromEntries(servers.map(({ host }) => [host, { ca: tls.cert, credentials }])),
      }
    : {
        distribution: { fileMirror: `http://${web.host}` },
        registries: Object.fromEntries(
          UPSTREAM.map((name, index) => [name, { mirrors: [`http://${registries[index]?.host}`] }]),
        ),
      };
  return {
    spec,
    peers: servers.map(({ host }) => host.replace(':', ' ')).sort(),
    put: (path, bytes) => {
      const [, host, repository = '', kind, reference = ''] = IN_REGISTRY.exec(path) ?? [];
      if (host === undefined) return void files.set(path, bytes);
      const [root, name] = tls ? ['all', `mirror/${host}/${repository}`] : [host, repository];
      return store(join(directory, root), { name, isManifest: kind === 'manifests', reference }, bytes);
    },
    remove: (file) => void files.delete(file),
    close: async () => void (await Promise.all(servers.map((server) => server.close()))),
  };
}

/** Writes into the registry's storage. Its API would reject changed bytes, and lists with missing platforms. */
function store(
  root: string,
  { name, isManifest, reference }: { readonly name: string; readonly isManifest: boolean; readonly reference: string },
  bytes: Uint8Array,
): void {
  const write = (path: string, content: string | Uint8Array): void => {
    const full = join(root, 'docker/registry/v2', path);
    mkdirSync(dirname(full), { recursive: true });
    writeFileSync(full, content);
  };
  const digest = reference.startsWith('sha256:') ? reference : digestOf(bytes);
  const hex = digest.slice('sha256:'.length);
  write(`blobs/sha256/${hex.slice(0, 2)}/${hex}/data`, bytes);
  write(`repositories/${name}/${isManifest ? '_manifests/revisions' : '_layers'}/sha256/${hex}/link`, digest);
  if (reference !== digest) write(`repositories/${name}/_manifests/tags/${reference}/current/link`, digest);
}

async function startRegistry(root: string, settings: object): Promise<Server> {
  const config = `${root}.json`;
  writeFileSync(
    config,
    JSON.stringify({ version: '0.1', storage: { filesystem: { rootdirectory: root } }, ...settings }),
  );
  const child = spawn('docker-registry', ['serve', config], { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'close');
  let log = '';
  const host = await new Promise<string>((resolve, reject) => {
    child.stderr.on('data', (chunk) => {
      log = `${log}${String(chunk)}`.slice(-4000);
      const found = /listening on ([\d.]+:\d+)\D/.exec(log)?.[1];
      if (found !== undefined) resolve(found);
    });
    ended.then(() => reject(new Error(`docker-registry ended: ${log}`)), reject);
  });
  const close = async (): Promise<void> => {
    child.kill();
    await ended;
  };
  return { host, close };
}

type Tls = Readonly<Record<'cert' | 'key' | 'certPath' | 'keyPath', string>>;

function certificateFor(address: string, directory: string): Tls {
  const [certPath, keyPath] = [join(directory, 'tls.crt'), join(directory, 'tls.key')];
  const words =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=mirror ' +
    `-addext subjectAltName=IP:${address}`;
  execFileSync('openssl', [...words.split(' '), '-out', certPath, '-keyout', keyPath], { stdio: 'ignore' });
  return { certPath, keyPath, cert: readFileSync(certPath, 'utf8'), key: readFileSync(keyPath, 'utf8') };
}

/** A token for exactly the requested scopes (the distribution project's page on its JWT). */
function tokenFor(url: string, { cert, key }: Tls): string {
  const access = new URL(url, 'https://mirror').searchParams
    .getAll('scope')
    .map((scope) => ({ type: 'repository', name: scope.split(':')[1], actions: ['pull'] }));
  const header = { alg: 'ES256', x5c: [new X509Certificate(cert).raw.toString('base64')] };
  const claims = { iss: 'mirror', aud: 'mirror', exp: Math.floor(Date.now() / 1000) + 300, access };
  const signed = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${createSign('sha256').update(signed).sign({ key, dsaEncoding: 'ieee-p1363' }, 'base64url')}`;
}

async function serve(address: string, tls: Tls | undefined, listener: RequestListener): Promise<Server> {
  const server = tls ? createTlsServer(tls, listener) : createServer(listener);
  await once(server.listen(0, address), 'listening');
  return {
    host: `${address}:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
}
