import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent, request, type RequestOptions } from 'node:https';
import { get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pollUntil } from '../../../src/util/poll.ts';
import { ask, linesOf } from '../on-machine.ts';
import type { LivingCluster } from './living-cluster.ts';
import { NAMESPACE, NODE_PORT } from './workload.ts';

const EVERY_MS = 1000;
const PATIENCE_MS = 5000;
const ENDPOINTS = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes';
/** The pod that gets this request looks up its own service, and asks a pod behind it. */
const DIAL = `/dial?host=web.${NAMESPACE}.svc.cluster.local&port=80&request=hostname`;

/** The longest times without a success, in seconds. */
export interface Pauses {
  readonly writes: number;
  readonly web: number;
}

const fileOf = ({ directory }: LivingCluster): string => join(directory, 'acknowledged');

/** The names of the ConfigMaps whose creation the API has acknowledged. Each has the time of its request. */
export const acknowledgedWrites = (cluster: LivingCluster): readonly string[] =>
  linesOf(existsSync(fileOf(cluster)) ? readFileSync(fileOf(cluster), 'utf8') : '');

export function forgetWritesSince(cluster: LivingCluster, sinceMs: number): void {
  const kept = acknowledgedWrites(cluster).filter((name) => Number(name.split('-')[1]) < sinceMs);
  writeFileSync(fileOf(cluster), kept.map((name) => `${name}\n`).join(''));
}

/** Uses the API and the web server from the workstation, until the returned function is called. */
export async function startClients(cluster: LivingCluster): Promise<() => Promise<Pauses>> {
  const addresses = `get nodes -o 'jsonpath={..addresses[?(@.type=="InternalIP")].address}'`;
  const nodes = (await cluster.kubectl(addresses)).split(' ');
  const writer = new Writer(cluster, nodes);
  await writer.logIn();
  const stop = new AbortController();
  const pauses = Promise.all([writer.write, webClient(cluster)].map((attempt) => longestPause(attempt, stop.signal)));
  return async () => {
    stop.abort();
    const [writes = 0, web = 0] = await pauses;
    writer.close();
    return { writes, web };
  };
}

async function longestPause(attempt: () => Promise<boolean>, stop: AbortSignal): Promise<number> {
  let [lastMs, longestMs] = [Date.now(), 0];
  const once = async (): Promise<true | undefined> => {
    const isGood = await attempt().catch(() => false);
    longestMs = Math.max(longestMs, Date.now() - lastMs);
    if (isGood) lastMs = Date.now();
    return stop.aborted || undefined;
  };
  await pollUntil(once, { what: 'the end of the operation', deadlineMs: Infinity, everyMs: EVERY_MS });
  return Math.round(longestMs / 100) / 10;
}

/** Like a load balancer, it needs only one node that passes requests on. Each must then find the service by DNS. */
function webClient(cluster: LivingCluster): () => Promise<boolean> {
  const before = cluster.nodes;
  let turn = 0;
  const through = (host: string): Promise<void> =>
    new Promise((resolve, reject) => {
      get(
        { host, port: NODE_PORT, path: DIAL, agent: false, signal: AbortSignal.timeout(PATIENCE_MS) },
        (answer) =>
          void text(answer).then(
            (body) => (body.includes('"responses":["web-') ? resolve() : reject(new Error(body))),
            reject,
          ),
      ).once('error', reject);
    });
  return async () => {
    const hosts = [...new Set([...before, ...cluster.nodes].map(({ address }) => address))];
    turn += 1;
    await Promise.any([turn, turn + 1].map((index) => through(hosts[index % hosts.length]!)));
    return true;
  };
}

/** Creates one ConfigMap after another, through all API servers that the cluster lists or has listed. */
class Writer {
  readonly #cluster: LivingCluster;
  readonly #servers: Set<string>;
  #agent = new Agent();

  constructor(cluster: LivingCluster, nodes: readonly string[]) {
    this.#cluster = cluster;
    this.#servers = new Set(cluster.controlPlanes.map(({ address }) => address).filter((each) => nodes.includes(each)));
  }

  readonly write = async (): Promise<boolean> => {
    const name = `write-${Date.now()}`;
    const create = async (host: string): Promise<string> => {
      const path = `/api/v1/namespaces/${NAMESPACE}/configmaps`;
      // 409: another API server has been faster.
      await this.#send({ host, path, method: 'POST' }, [201, 409], JSON.stringify({ metadata: { name } }));
      return host;
    };
    const host = await Promise.any([...this.#servers].map(create)).catch(() => undefined);
    if (host === undefined) return this.logIn().then(() => false);
    appendFileSync(fileOf(this.#cluster), `${name}\n`);
    void this.#discover(host).catch(() => undefined);
    return true;
  };

  /** Takes the current credentials of a control plane, as an administrator does after a rotation. */
  async logIn(): Promise<void> {
    const conf = await Promise.any(
      this.#cluster.controlPlanes.map(async ({ machine }) => {
        const { exitCode, stdout } = await ask(machine, 'cat /etc/kubernetes/admin.conf', { deadlineMs: PATIENCE_MS });
        return exitCode === 0 ? stdout : Promise.reject(new Error(`${machine.name} has no admin.conf`));
      }),
    );
    const [ca, cert, key] = ['certificate-authority', 'client-certificate', 'client-key'].map((field) =>
      Buffer.from(new RegExp(`${field}-data: (\\S+)`).exec(conf)?.[1] ?? '', 'base64'),
    );
    this.close();
    this.#agent = new Agent({ ca, cert, key, servername: 'kubernetes', keepAlive: true });
  }

  close(): void {
    this.#agent.destroy();
  }

  async #discover(host: string): Promise<void> {
    const { endpoints } = JSON.parse(await this.#send({ host, path: ENDPOINTS }, [200])) as {
      readonly endpoints: readonly { readonly addresses: readonly string[] }[];
    };
    for (const address of endpoints.flatMap(({ addresses }) => addresses)) this.#servers.add(address);
  }

  #send(options: RequestOptions, good: readonly number[], body?: string): Promise<string> {
    const common = { port: 6443, agent: this.#agent, headers: { 'content-type': 'application/json' } };
    return new Promise((resolve, reject) => {
      request(
        { ...options, ...common, signal: AbortSignal.timeout(PATIENCE_MS) },
        (answer) =>
          void text(answer).then(
            (said) => (good.includes(answer.statusCode!) ? resolve(said) : reject(new Error(said))),
            reject,
          ),
      )
        .once('error', reject)
        .end(body);
    });
  }
}
