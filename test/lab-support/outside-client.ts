import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { parse } from 'yaml';

const EVERY_MS = 100;
/**
 * A connection that gets no answer within this time has failed. Its packets may have gone to a machine without power.
 */
const CONNECT_MS = 1000;
const ANSWER_MS = 10_000;

/** What a client has seen while it opened a new connection ten times a second. */
export interface ClientReport {
  readonly tries: number;
  readonly failures: number;
  /** The longest time from a failed try to the next one that succeeded. */
  readonly longestOutageMs: number;
  readonly reasons: readonly string[];
}

interface Kubeconfig {
  readonly clusters: readonly [{ readonly cluster: Readonly<Record<'server' | 'certificate-authority-data', string>> }];
  readonly users: readonly [{ readonly user: Readonly<Record<'client-certificate-data' | 'client-key-data', string>> }];
}

/** Reads a namespace with the kubeconfig, on a connection of its own. Returns why that failed. */
function attemptOf(kubeconfig: string): () => Promise<string | undefined> {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8')) as Kubeconfig;
  const [{ cluster }, { user }] = [clusters[0], users[0]];
  const [ca, cert, key] = [
    cluster['certificate-authority-data'],
    user['client-certificate-data'],
    user['client-key-data'],
  ].map((data) => Buffer.from(data, 'base64'));
  return () =>
    new Promise((resolve) => {
      const asked = request(
        `${cluster.server}/api/v1/namespaces/default`,
        { ca, cert, key, agent: false, timeout: ANSWER_MS },
        (answer) => {
          answer.on('error', () => undefined).resume();
          resolve(answer.statusCode === 200 ? undefined : `status ${answer.statusCode}`);
        },
      );
      // A busy test process must first see a connection that has been made meanwhile.
      const giveUp = (): unknown =>
        setImmediate(() => asked.socket?.connecting === true && asked.destroy(new Error('no connection')));
      AbortSignal.timeout(CONNECT_MS).addEventListener('abort', giveUp);
      asked.on('timeout', () => asked.destroy(new Error('no answer')));
      asked.on('error', (error) => resolve(error.message)).end();
    });
}

/** Uses the API from this host during the work. A try does not wait for the one before it. */
export async function withOutsideClient(kubeconfig: string, work: () => Promise<unknown>): Promise<ClientReport> {
  const attempt = attemptOf(kubeconfig);
  const tries: Promise<{ readonly atMs: number; readonly why: string | undefined }>[] = [];
  const timer = setInterval(() => {
    const atMs = performance.now();
    tries.push(attempt().then((why) => ({ atMs, why })));
  }, EVERY_MS);
  await work().finally(() => clearInterval(timer));
  const endMs = performance.now();
  const all = await Promise.all(tries);
  const failed = all.filter(({ why }) => why !== undefined);
  const outages = failed.map(
    ({ atMs }) => (all.find((later) => later.atMs > atMs && later.why === undefined)?.atMs ?? endMs) - atMs,
  );
  return {
    tries: all.length,
    failures: failed.length,
    longestOutageMs: Math.round(Math.max(0, ...outages)),
    reasons: [...new Set(failed.flatMap(({ why }) => why ?? []))],
  };
}
