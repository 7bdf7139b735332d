import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import type { TestLab } from '../test-lab.ts';

/** Saved machines remember the port. */
const PORT = 5000;
const PASSED_HEADERS = ['content-type', 'content-length', 'docker-content-digest'];

export const nodeMirrorUrl = ({ subnet }: TestLab): string => `http://${gatewayOf(subnet)}:${PORT}`;

/** Offers the workstation's mirror to lab machines, which reach only this host. Returns the function that ends it. */
export async function startNodeMirror({ subnet }: TestLab, mirror: string): Promise<() => void> {
  const server = createServer((request, response) => {
    passOn(mirror, request, response).catch(() => response.destroy());
  });
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(PORT, gatewayOf(subnet), resolve));
  return () => server.close().closeAllConnections();
}

/** containerd names the registry in the parameter `ns`. The mirror has a folder for each. */
async function passOn(mirror: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, searchParams } = new URL(request.url ?? '', mirror);
  const registry = searchParams.get('ns');
  const answer = await fetch(`${mirror}${registry === null ? '' : `/${registry}`}${pathname}`, {
    method: request.method === 'HEAD' ? 'HEAD' : 'GET',
    headers: { accept: request.headers.accept ?? '*/*', 'accept-encoding': 'identity' },
  });
  const headers = [...answer.headers].filter(([name]) => PASSED_HEADERS.includes(name));
  response.writeHead(answer.status, Object.fromEntries(headers));
  await pipeline(answer.body ?? [], response);
}
