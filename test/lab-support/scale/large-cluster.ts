import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import pLimit from 'p-limit';
import { ADMIN_CONF, CLUSTER_CA } from '../../../src/facts/kubernetes-paths.ts';
import { LocalPrograms } from '../../artifacts/local-programs.ts';
import type { Daemon } from '../daemons.ts';
import { DOWN, FAST, serveWithKwok } from './kwok.ts';
import { largeNode, noise, podTemplate, times } from './large-objects.ts';

export const REPLICAS = 10;
const NAMESPACES = 20;
const IN_FLIGHT = 8;
const SETTLED_WITHIN_MS = 45 * 60_000;

export const namespaceOf = (app: number): string => `shop-${app % NAMESPACES}`;

interface Counted {
  readonly status: { readonly currentHealthy?: number };
}

/** A real etcd, API server, controller manager and scheduler on loopback. kwok keeps the Nodes, and runs their pods. */
export class LargeCluster {
  readonly local = new LocalPrograms();
  #agent: Agent | undefined;
  #manager: Daemon | undefined;
  #apps = 0;

  async start(nodes: number, signal: AbortSignal): Promise<void> {
    const { local } = this;
    // Each pod is written three times. Their old revisions would fill etcd.
    await serveWithKwok(local, { 'etcd-compaction-interval': '1m' }, signal);
    this.#agent = new Agent({ keepAlive: true, ca: readFileSync(local.root.at(CLUSTER_CA)) });
    await this.#each(NAMESPACES, (each) =>
      this.create('/api/v1/namespaces', { metadata: { name: namespaceOf(each) } }),
    );
    await this.#each(nodes, (each) => this.create('/api/v1/nodes', largeNode(each)));
  }

  /**
   * Adds Deployments with a PodDisruptionBudget, until they have this many pods, and waits until all are ready. The
   * controller manager pauses meanwhile, so that each pod can get its own noise.
   */
  async growTo(pods: number, noiseBytes: number): Promise<void> {
    await this.#manager?.stop();
    const first = this.#apps;
    this.#apps = pods / REPLICAS;
    await this.#each(this.#apps - first, (each) => this.#createApp(first + each, noiseBytes));
    this.#manager = this.local.start('kube-controller-manager', {
      ...{ kubeconfig: this.local.root.at(ADMIN_CONF), 'secure-port': 0, 'leader-elect': 'false', ...FAST },
      // A busy host must not make the Nodes NotReady.
      'node-monitor-grace-period': '1h',
    });
    await this.settled();
  }

  async addDownNode(name: string): Promise<void> {
    const status = {
      allocatable: { cpu: '32', memory: '128Gi', pods: '110' },
      conditions: [{ type: 'Ready', status: 'Unknown' }],
    };
    await this.create('/api/v1/nodes', { metadata: { name, labels: { [DOWN]: 'yes' } }, status });
  }

  /** Waits until each budget counts all its pods as healthy. */
  async settled(): Promise<void> {
    const areHealthy = async (): Promise<true | undefined> => {
      const { items } = await this.#send<{ items: readonly Counted[] }>('/apis/policy/v1/poddisruptionbudgets');
      return items.every(({ status }) => status.currentHealthy === REPLICAS) || undefined;
    };
    await this.local.daemons.pollUntil(areHealthy, { what: 'all pods', deadlineMs: SETTLED_WITHIN_MS, everyMs: 5000 });
  }

  /** Returns the UID. */
  async create(path: string, object: object): Promise<string> {
    return (await this.#send<{ metadata: { uid: string } }>(path, object)).metadata.uid;
  }

  async remove(): Promise<void> {
    this.#agent?.destroy();
    await this.local.remove();
  }

  async #createApp(app: number, noiseBytes: number): Promise<void> {
    const [name, hash, within] = [`app-${app}`, '7d9c6b5f4', `namespaces/${namespaceOf(app)}`];
    const selector = { matchLabels: { app: name } };
    const apart = {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { labelSelector: selector, topologyKey: 'kubernetes.io/hostname' },
      ],
    };
    const rules = app % 10 === 0 ? { affinity: { podAntiAffinity: apart } } : {};
    const labels = { app: name, 'pod-template-hash': hash };
    const owned = (kind: string, owner: string, uid: string) => ({
      labels,
      ownerReferences: [{ apiVersion: 'apps/v1', kind, name: owner, uid, controller: true }],
    });
    const deployment = await this.create(`/apis/apps/v1/${within}/deployments`, {
      metadata: { name },
      spec: { replicas: REPLICAS, selector, template: podTemplate(selector.matchLabels, rules) },
    });
    const template = podTemplate(labels, rules);
    const set = await this.create(`/apis/apps/v1/${within}/replicasets`, {
      metadata: { name: `${name}-${hash}`, ...owned('Deployment', name, deployment) },
      spec: { replicas: REPLICAS, selector: { matchLabels: labels }, template },
    });
    for (const pod of times(REPLICAS, (replica) => `${name}-${hash}-${replica}`))
      await this.create(`/api/v1/${within}/pods`, {
        metadata: {
          name: pod,
          annotations: { noise: noise(noiseBytes) },
          ...owned('ReplicaSet', `${name}-${hash}`, set),
        },
        spec: template.spec,
      });
    await this.create(`/apis/policy/v1/${within}/poddisruptionbudgets`, {
      metadata: { name },
      spec: { maxUnavailable: 1, selector },
    });
  }

  async #each(count: number, work: (index: number) => Promise<unknown>): Promise<void> {
    const limit = pLimit(IN_FLIGHT);
    await this.local.daemons.during(() => Promise.all(times(count, (index) => limit(work, index))));
  }

  /** The administrator's requests are exempt from the API server's limits, so none needs a retry. */
  async #send<T>(path: string, body?: object): Promise<T> {
    const headers = { authorization: 'Bearer token', 'content-type': 'application/json' };
    const options = { agent: this.#agent, method: body === undefined ? 'GET' : 'POST', headers };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(`https://127.0.0.1:${this.local.ports.api}${path}`, options, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body)),
    );
    const answer = await text(response);
    if (response.statusCode! >= 300) throw new Error(`${path}: ${answer}`);
    return JSON.parse(answer) as T;
  }
}
