import { readFileSync } from 'node:fs';
import { Agent, request, type RequestOptions } from 'node:https';
import { parse } from 'yaml';
import { read } from './on-machine.ts';
import type { Attempt } from './samples.ts';
import type { Machine } from './test-lab.ts';

const PATIENCE_MS = 10_000;
/** New connections would cost the two cores more than the requests. */
const agent = new Agent({ keepAlive: true });
const ETCD_PKI = '/etc/kubernetes/pki/etcd';

type Login = Pick<RequestOptions, 'ca' | 'cert' | 'key'>;

/** Resolves if the answer is 200. */
function succeeds(options: RequestOptions, body?: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const sent = request({ ...options, agent, signal: AbortSignal.timeout(PATIENCE_MS) }, (answer) => {
      answer.resume();
      if (answer.statusCode === 200) resolve();
      else reject(new Error(`status ${answer.statusCode}`));
    });
    sent.once('error', reject).end(body);
  });
}

interface Writer {
  /**
   * Sends a write to each API server at its own address. It does not wait, so a write that hangs delays no later one.
   */
  readonly send: Attempt;
  /** How many were accepted, and the longest time until now without one. */
  readonly report: () => { readonly accepted: number; readonly longestGapMs: number };
}

export function writerFor(kubeconfig: string, controlPlanes: readonly Machine[]): Writer {
  type Entries<K extends string> = readonly [Readonly<Record<K, Readonly<Record<string, string>>>>];
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8')) as {
    readonly clusters: Entries<'cluster'>;
    readonly users: Entries<'user'>;
  };
  const decoded = (text = ''): Buffer => Buffer.from(text, 'base64');
  const [{ cluster }, { user }] = [clusters[0], users[0]];
  const login: Login = {
    ca: decoded(cluster['certificate-authority-data']),
    cert: decoded(user['client-certificate-data']),
    key: decoded(user['client-key-data']),
  };
  const patch = {
    ...login,
    port: 6443,
    method: 'PATCH',
    path: '/api/v1/namespaces/default',
    headers: { 'content-type': 'application/merge-patch+json' },
  };
  const times = [performance.now()];
  const write = ({ name, address }: Machine): Promise<unknown> =>
    succeeds(
      { ...patch, host: address },
      JSON.stringify({ metadata: { annotations: { [name]: String(Date.now()) } } }),
    ).then(() => times.push(performance.now()));
  return {
    send: () => {
      void Promise.allSettled(controlPlanes.map(write));
      return Promise.resolve({ isGood: true, detail: '' });
    },
    report: () => ({
      accepted: times.length - 1,
      longestGapMs: Math.round(Math.max(...times.map((atMs, index) => (times[index + 1] ?? performance.now()) - atMs))),
    }),
  };
}

/** A try that is good if at least this many etcd members answer that they are healthy. */
export async function membersServe(least: number, controlPlanes: readonly [Machine, ...Machine[]]): Promise<Attempt> {
  const [ca, cert, key] = await Promise.all(
    ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map((file) =>
      read(controlPlanes[0], `cat ${ETCD_PKI}/${file}`),
    ),
  );
  return async () => {
    const answers = await Promise.allSettled(
      controlPlanes.map(({ address }) =>
        succeeds({ ca, cert, key, host: address, port: 2379, path: '/health?serializable=true' }),
      ),
    );
    const serving = controlPlanes
      .filter((_machine, index) => answers[index]?.status === 'fulfilled')
      .map(({ name }) => name);
    return { isGood: serving.length >= least, detail: `serving: ${serving.join(' ')}` };
  };
}
