import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ApiClient } from '../../src/hosts/api-client.ts';
import type { Relay } from '../../src/hosts/api-connection.ts';
import type { Host } from '../../src/hosts/host.ts';

const IDLE_MS = 1000;
let clients = 0;

/** The real client, with a local shell in place of SSH. `moved` adapts the login. `directory` is for sockets. */
export function localApi(directory: string, moved: (script: string) => string): NonNullable<Host['api']> {
  const link = {
    target: { name: 'cp-1', address: '127.0.0.1', user: 'root' },
    socketPath: join(directory, String((clients += 1))),
    reserve: async () => ({ [Symbol.dispose]: () => undefined }),
  };
  const client = new ApiClient(link, IDLE_MS, async (login, signal): Promise<Relay> => {
    const child = spawn('sh', ['-c', `exec 3<&0\n${moved(login)}`], { env: { PATH: '/usr/bin:/bin' } });
    child.stdin.on('error', () => undefined);
    signal.addEventListener('abort', () => child.stdin.end());
    const complaints = Promise.all([text(child.stderr), once(child, 'close')]);
    return {
      output: child.stdout,
      write: (bytes) => new Promise((resolve) => child.stdin.write(bytes, () => resolve())),
      end: async () => (await complaints)[0].split('\n').filter(Boolean),
    };
  });
  return (call, options) => client.send(call, options);
}
