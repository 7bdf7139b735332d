import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import type { RequestOptions } from 'node:https';
import { parse } from 'yaml';
import { read } from './on-machine.ts';
import type { Attempt, Sample } from './samples.ts';
import type { Machine } from './test-lab.ts';

const PATIENCE_MS = 4000;
const ETCD_PKI = '/etc/kubernetes/pki/etcd';

type Login = Pick<RequestOptions, 'ca' | 'cert' | 'key'>;

/** Resolves if the answer is 200. Each request has its own connection, as that of a new client. */
function succeeds(options: RequestOptions, body?: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const sent = request({ ...options, agent: false, signal: AbortSignal.timeout(PATIENCE_MS) }, (answer) => {
      answer.resume();
      if (answer.statusCode === 200) resolve();
      else reject(new Error(`status ${answer.statusCode}`));
    });
    sent.once('error', reject).end(body);
  });
}

/** A try that writes through each API server at its own address. It is good as soon as one accepts the write. */
export function writeThroughAny(kubeconfig: string, controlPlanes: readonly Machine[]): Attempt {
  type Entries<K extends string> = readonly [Readonly<Record<K, Readonly<Record<string, string>>>>];
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8')) as { readonly clusters: Entries<'cluster'>; readonly users: Entries<'user'> };
  const decoded = (text = ''): Buffer => Buffer.from(text, 'base64');
  const [{ cluster }, { user }] = [clusters[0], users[0]];
  const login: Login = { ca: decoded(cluster['certificate-authority-data']), cert: decoded(user['client-certificate-data']), key: decoded(user['client-key-data']) };
  const patch = { ...login, port: 6443, method: 'PATCH', path: '/api/v1/namespaces/default', headers: { 'content-type': 'application/merge-patch+json' } };
  return async () => {
    const writes = controlPlanes.map(({ name, address }) => succeeds({ ...patch, host: address }, JSON.stringify({ metadata: { annotations: { [name]: String(Date.now()) } } })));
    await Promise.any(writes);
    return { isGood: true, detail: '' };
  };
}

/** A try that is good if at least this many etcd members answer that they are healthy. */
export async function membersServe(least: number, controlPlanes: readonly [Machine, ...Machine[]]): Promise<Attempt> {
  const [ca, cert, key] = await Promise.all(['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map((file) => read(controlPlanes[0], `cat ${ETCD_PKI}/${file}`)));
  return async () => {
    const answers = await Promise.allSettled(controlPlanes.map(({ address }) => succeeds({ ca, cert, key, host: address, port: 2379, path: '/health?serializable=true' })));
    const serving = controlPlanes.filter((_machine, index) => answers[index]?.status === 'fulfilled').map(({ name }) => name);
    return { isGood: serving.length >= least, detail: `serving: ${serving.join(' ')}` };
  };
}

/** The longest time without a good try, from the start of the samples to their end. */
export function longestGapMs(samples: readonly Sample[]): number {
  const ends = samples.filter(({ isGood }, index) => isGood || index === samples.length - 1).map(({ atMs, tookMs }) => atMs + tookMs);
  return Math.max(...ends.map((endMs, index) => endMs - (ends[index - 1] ?? 0)));
}
