import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { Agent, createServer as createTlsServer, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { ADMIN_CONF, CLUSTER_CA } from '../../../src/facts/kubernetes-paths.ts';
import { LocalPrograms } from '../../artifacts/local-programs.ts';
import { selfSigned } from '../openssl.ts';
import { serveWithKwok } from './kwok.ts';

const CONTROLLERS = ['replicaset', 'disruption', 'endpointslice', 'node-lifecycle'];

/** A real control plane with kwok on loopback, whose webhook answers while its Service has a ready pod. */
export class RealPods {
  readonly local = new LocalPrograms();
  #agent: Agent | undefined;
  #network: Server | undefined;

  /** Returns the CA bundle of the webhook. `service`: its DNS name. */
  async start(service: string, signal: AbortSignal): Promise<string> {
    const { local } = this;
    const [key, certificate] = [local.root.at('hook.key'), local.root.at('hook.crt')];
    selfSigned('/CN=hook', { key, certificate, names: `DNS:${service}` });
    const egress = await this.#servePodNetwork(readFileSync(key), readFileSync(certificate));
    // With this routing, the API server itself looks for a ready pod of the Service.
    const routing = { 'enable-aggregator-routing': 'true', 'egress-selector-config-file': egress };
    await serveWithKwok(local, { ...routing, 'allow-privileged': 'true' }, signal);
    local.start('kube-controller-manager', {
      ...{ kubeconfig: local.root.at(ADMIN_CONF), 'secure-port': 0, 'leader-elect': 'false' },
      controllers: CONTROLLERS.map((name) => `${name}-controller`).join(),
      // A busy host must not make the Nodes NotReady.
      'node-monitor-grace-period': '1h',
    });
    this.#agent = new Agent({ keepAlive: true, ca: readFileSync(local.root.at(CLUSTER_CA)) });
    return readFileSync(certificate).toString('base64');
  }

  /** Returns the message of a rejection. */
  async attempt(method: 'POST' | 'PATCH', path: string, body: object): Promise<string | undefined> {
    const { status, answer } = await this.#send(method, path, body);
    return status < 300 ? undefined : (JSON.parse(answer) as { message: string }).message;
  }

  async write(method: 'POST' | 'PATCH', path: string, body: object): Promise<void> {
    const message = await this.attempt(method, path, body);
    if (message !== undefined) throw new Error(`${path}: ${message}`);
  }

  async list<T>(path: string): Promise<readonly T[]> {
    const { status, answer } = await this.#send('GET', path);
    if (status >= 300) throw new Error(`${path}: ${answer}`);
    return (JSON.parse(answer) as { items: readonly T[] }).items;
  }

  async remove(): Promise<void> {
    this.#agent?.destroy();
    this.#network?.close();
    await this.local.remove();
  }

  /**
   * The addresses of kwok's pods exist nowhere. So the API server gets a proxy on a socket, which leads every address
   * to a webhook that admits all. Returns the path of that setting.
   */
  async #servePodNetwork(key: Buffer, cert: Buffer): Promise<string> {
    const hook = createTlsServer({ key, cert }, (got, answer) => {
      void text(got).then((body) => {
        const { uid } = (JSON.parse(body) as { request: { uid: string } }).request;
        const review = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid, allowed: true } };
        // A connection must not outlive its pod.
        answer.writeHead(200, { 'content-type': 'application/json', connection: 'close' }).end(JSON.stringify(review));
      });
    });
    const [udsName, path] = [this.local.root.at('pods.sock'), this.local.root.at('egress.json')];
    this.#network = createServer().on('connect', (_request, socket) => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      hook.emit('connection', socket);
    });
    await once(this.#network.listen(udsName), 'listening');
    const connection = { proxyProtocol: 'HTTPConnect', transport: { uds: { udsName } } };
    const type = { apiVersion: 'apiserver.k8s.io/v1beta1', kind: 'EgressSelectorConfiguration' };
    writeFileSync(path, JSON.stringify({ ...type, egressSelections: [{ name: 'cluster', connection }] }));
    return path;
  }

  async #send(method: string, path: string, body?: object): Promise<{ status: number; answer: string }> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const options = { agent: this.#agent, method, headers: { authorization: 'Bearer token', 'content-type': type } };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(`https://127.0.0.1:${this.local.ports.api}${path}`, options, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body)),
    );
    return { status: response.statusCode!, answer: await text(response) };
  }
}
