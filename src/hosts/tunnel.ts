import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { AppError } from '../errors/app-error.ts';
import { systemWords } from '../util/system-words.ts';
import type { Host } from './host.ts';
import { scaled } from './timeout-factor.ts';

/** kubectl waits 10 s for a handshake, which leaves time for a second host. The last one needs no hurry. */
const [ANSWER_MS, LAST_ANSWER_MS] = [5000, 30_000];
/** More than any greeting of TLS. */
const GREETING_BYTES = 64 * 1024;

export interface TunnelRequest {
  readonly hosts: readonly Host[];
  /** On 127.0.0.1 of the workstation. 0: any free one. */
  readonly localPort: number;
  /** On 127.0.0.1 of each host. */
  readonly remotePort: number;
  readonly signal: AbortSignal;
  readonly onFailure: (line: string) => void;
}

export interface Tunnel extends Disposable {
  readonly port: number;
}

/**
 * Forwards TLS connections through the first host that answers. A host that fails goes to the end of the list.
 * Throws `usage` if the local port is not free.
 */
export async function openTunnel(request: TunnelRequest): Promise<Tunnel> {
  const order = new Set(request.hosts);
  const clients = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    clients.add(client);
    client.on('error', () => client.destroy()).on('close', () => clients.delete(client));
    void serve(client, order, request);
  });
  await once(server.listen(request.localPort, '127.0.0.1'), 'listening').catch((cause: unknown) => {
    throw new AppError('usage', `kubewright cannot listen on 127.0.0.1:${request.localPort}: ${systemWords(cause)}`, {
      hint: 'check whether a tunnel is already running, or choose another port with --port',
      cause,
    });
  });
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]: () => {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

/** Until the server answers, the client has sent only its greeting. Another host can safely get that again. */
async function serve(
  client: Socket,
  order: Set<Host>,
  { remotePort, signal, onFailure }: TunnelRequest,
): Promise<void> {
  const greeting: Buffer[] = [];
  let remote: Duplex | undefined;
  const keep = (chunk: Buffer): void => {
    greeting.push(chunk);
    remote?.write(chunk);
    if (client.bytesRead > GREETING_BYTES) client.destroy();
  };
  client.on('data', keep).on('close', () => remote?.destroy());
  for (const [index, host] of [...order].entries()) {
    const answerMs = scaled(index === order.size - 1 ? LAST_ANSWER_MS : ANSWER_MS);
    try {
      remote = await host.forward?.(remotePort, signal);
      if (remote === undefined || client.destroyed) break;
      remote.write(Buffer.concat(greeting));
      await once(remote, 'readable', { signal: AbortSignal.timeout(answerMs) });
      if (remote.readableLength === 0) throw new Error('closed without an answer');
      remote.on('error', () => client.destroy());
      client.off('data', keep).pipe(remote).pipe(client);
      return;
    } catch (error) {
      remote?.destroy();
      remote = undefined;
      order.delete(host);
      order.add(host);
      if (client.destroyed || signal.aborted) break;
      onFailure(error instanceof AppError ? error.message : `port ${remotePort} of ${host.target.name} did not answer`);
    }
  }
  remote?.destroy();
  client.destroy();
}
