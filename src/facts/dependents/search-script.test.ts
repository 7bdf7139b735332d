import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { searchScript } from './search-script.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { API_ACCESS } from '../../shell/api-requests.ts';

it('asks again if the API server is not ready for a list', async () => {
  let requests = 0;
  const server = createServer((_request, answer) => {
    if (requests++ === 0) answer.writeHead(429, { 'retry-after': '1' }).end('{"kind":"Status"}');
    else answer.end('{"items":[]}');
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const script = searchScript(['10.0.0.1'])
    .replace(OWN_DIRECTORY, `d=$(mktemp -d); trap 'rm -r "$d"' EXIT`)
    .replace(API_ACCESS, `api() { curl -sS --noproxy '*' "$@"; }`)
    .replace('https://kubernetes', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect((await promisify(execFile)('sh', ['-c', script])).stdout).toBe('end\n');
}, 30_000);
