import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { lockFleet } from '../../src/app/locks/fleet-lock.ts';
import type { Host } from '../../src/hosts/host.ts';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import type { Patience } from '../../src/hosts/patience.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { startHostBench, type HostBench } from './host-bench.ts';

let bench: HostBench;
const { signal } = new AbortController();
const options = { signal, timeoutMs: 30_000 };

beforeEach(async () => void (bench = await startHostBench()));
afterEach(async () => {
  vi.unstubAllEnvs();
  await bench.close();
});

function open(count: number, limit: number | string, patience: Partial<Patience> = {}) {
  vi.stubEnv('KUBEWRIGHT_SSH_CONNECTIONS', String(limit));
  const targets = Array.from({ length: count }, (_, index) => ({ ...bench.target, name: `n-${index}` }));
  const opened = openSshHosts(targets, { signal, layout: bench.layout, patience });
  return { ...opened, all: [...opened.hosts.values()] as [Host, Host, Host, ...Host[]] };
}

const ask = (host: Host): Promise<string> => host.read(`echo ${host.target.name}`, options);

test('more hosts than connections all answer, and a second look first uses the open connections', async () => {
  await using opened = open(7, 2);
  const connected: number[] = [];
  bench.server.onReceived = () => connected.push(bench.server.connected());
  await Promise.all(opened.all.map((host) => host.connectAhead!(signal)));
  for (const logins of [7, 12]) {
    expect(await Promise.all(opened.all.map(ask))).toEqual(opened.all.map(({ target }) => `${target.name}\n`));
    expect(bench.server.connections()).toBe(logins);
  }
  // A master confirms its end just before it closes its connection.
  expect(Math.max(...connected)).toBeLessThanOrEqual(4);
  await expect.poll(bench.server.connected).toBe(2);
});

test('hosts within the limit keep their connections and sessions', async () => {
  await using opened = open(3, 3);
  await Promise.all(opened.all.map(ask));
  await Promise.all(opened.all.map(ask));
  expect([bench.server.connections(), bench.server.commands.length]).toEqual([3, 3]);
});

test('the connection that was idle longest is closed', async () => {
  await using opened = open(3, 2);
  const [a, b, c] = opened.all;
  for (const host of [a, b, a, c, a]) await ask(host);
  expect(bench.server.connections()).toBe(3);
});

test('a running script keeps its connection', async () => {
  await using opened = open(3, 2);
  const [busy, ...others] = opened.all;
  const mark = join(bench.root, 'mark');
  const answer = busy.read(`until [ -e ${mark} ]; do sleep 0.1; done; echo done`, options);
  for (const host of others) await ask(host);
  writeFileSync(mark, '');
  expect(await answer).toBe('done\n');
  expect(bench.server.connections()).toBe(3);
});

test('a tunnel keeps its connection, and blocks no other host', async () => {
  await using opened = open(3, 1);
  const [first, ...others] = opened.all;
  const stream = await first.forward!(bench.server.port, signal);
  await once(stream, 'data');
  for (const host of others) await ask(host);
  expect([first.isConnected!(), stream.destroyed]).toEqual([true, false]);
  stream.destroy();
});

test('locked hosts stay connected above the limit, and their logins do not count as time for the lock', async () => {
  await using opened = open(4, 1, { lockMs: 3000 });
  const fleet = new Map(opened.all.map((host) => [toHostId(host.target.name), host]));
  const hostIds = [...fleet.keys()].slice(0, 2);
  bench.server.delay('authentication', 3100);
  const lock = await lockFleet({ fleet, hostIds, runId: 'r-1', seen: new Map() }, signal);
  bench.server.delay('authentication', 0);
  for (const host of opened.all.toReversed()) await ask(host);
  await lock[Symbol.asyncDispose]();
  expect(bench.server.connections()).toBe(4);
});

test('a failed login and an interrupted wait leave their places to others', async () => {
  await using opened = open(3, 1);
  const [failing, interrupted, last] = opened.all;
  const stop = new AbortController();
  bench.server.refuse(4);
  const answers = Promise.allSettled([
    ask(failing),
    interrupted.read(':', { ...options, signal: stop.signal }),
    ask(last),
  ]);
  stop.abort();
  expect(await answers).toMatchObject([
    { reason: { code: 'host-unreachable' } },
    { reason: { code: 'interrupted' } },
    { value: 'n-2\n' },
  ]);
  expect(bench.server.connections()).toBe(1);
});

test('closing ends the requests that wait', async () => {
  const opened = open(3, 1);
  await using _held = await opened.all[0].download('echo file > "$KW_OUT"', { ...options, limitBytes: 100 });
  const waiting = ask(opened.all[1]).catch((error: unknown) => error);
  await opened[Symbol.asyncDispose]();
  expect(await waiting).toMatchObject({ code: 'interrupted' });
  await expect.poll(bench.server.connected).toBe(0);
});

test('a request counts as sent only after its wait', async () => {
  await using opened = open(2, 1);
  const events: string[] = [];
  const onSent = (): void => void events.push('sent');
  await Promise.all(opened.all.map((host) => host.read(':', { ...options, onSent }).then(() => events.push('answer'))));
  expect(events).toEqual(['sent', 'answer', 'sent', 'answer']);
});

test.each(['0', '-1', '1.5', 'all'])('the limit %s is rejected', (limit) => {
  expect(() => open(1, limit)).toThrow('must be a whole number above 0');
});
