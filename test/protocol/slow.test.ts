import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { PREVIEW } from '../../src/app/consents/consents.ts';
import type { Fleet } from '../../src/app/fleet/fleet.ts';
import { observeSettled } from '../../src/app/look/observe-settled.ts';
import { observeStatus } from '../../src/app/look/observe-status.ts';
import { encoded, recorded } from '../../src/facts/testing/recorded-answers.ts';
import type { Host, HostTarget } from '../../src/hosts/host.ts';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { quote } from '../../src/shell/quote.ts';
import { limit } from '../../src/shell/time-limit.ts';
import { collect, containing, linesOf, request, startHostBench } from './host-bench.ts';
import type { LoginPart } from './ssh-test-server.ts';

const { signal } = new AbortController();
const LOGIN_MS = 10_000;
const TEST_MS = 60_000;
const PARTS: readonly LoginPart[] = ['greeting', 'authentication', 'session'];

/**
 * A quick worker `w-1` and a worker `w-2` with this trouble, opened as for a command that only looks.
 * Both answer every script with the facts of a worker.
 */
async function workers(trouble: LoginPart | Partial<HostTarget>): Promise<{ readonly fleet: Fleet } & AsyncDisposable> {
  const [quick, slow] = await Promise.all([startHostBench(), startHostBench()]);
  if (typeof trouble === 'string') slow.server.delay(trouble, LOGIN_MS);
  const targets = [
    { ...quick.target, name: 'w-1' },
    { ...slow.target, name: 'w-2', ...(typeof trouble === 'string' ? {} : trouble) },
  ];
  const opened = openSshHosts(targets, {
    signal: new AbortController().signal,
    layout: quick.layout,
    connectSeconds: 5,
  });
  const asWorker = (host: Host): Host => ({
    ...host,
    read: (_script, options) => host.read(`printf %s ${quote(encoded(recorded('worker')))}`, options),
  });
  return {
    fleet: new Map([...opened.hosts].map(([name, host]) => [toHostId(name), asWorker(host)])),
    [Symbol.asyncDispose]: async () => {
      await opened[Symbol.asyncDispose]();
      await Promise.all([quick.close(), slow.close()]);
    },
  };
}

/**
 * A port whose packets get no answer, as from a machine that is off.
 * The kernel drops them, because the process that listens there is stopped and its queue is full.
 */
async function deadPort(): Promise<{ readonly port: number } & Disposable> {
  const listener = spawn(process.execPath, [
    '-e',
    "const s = net.createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, " +
      '() => console.log(s.address().port))',
  ]);
  const port = Number(await once(listener.stdout, 'data'));
  listener.kill('SIGSTOP');
  const queued = [1, 2].map(() => connect(port, '127.0.0.1').on('error', () => undefined));
  await Promise.all(queued.map((socket) => once(socket, 'connect')));
  return {
    port,
    [Symbol.dispose]: () => {
      for (const socket of queued) socket.destroy();
      listener.kill('SIGKILL');
    },
  };
}

describe.concurrent('the look of plan, apply --check and verify', { timeout: TEST_MS }, () => {
  test.for(PARTS)('waits for a node whose %s takes 10 s, and names it', async (part, { expect }) => {
    await using machines = await workers(part);
    const lines: string[] = [];
    const { hosts } = await observeSettled([], {
      purpose: PREVIEW,
      fleet: machines.fleet,
      controlPlanes: [],
      signal,
      onProgress: (line) => lines.push(line),
    });
    expect(hosts).toMatchObject({ 'w-1': { state: 'known' }, 'w-2': { state: 'known' } });
    expect(lines[0]).toMatch(/^waiting for (w-1, )?w-2 \(4 s so far\)$/);
  });

  test('reports a node that is off within 15 s, with an ssh command', async ({ expect }) => {
    using dead = await deadPort();
    await using machines = await workers({ port: dead.port });
    const beganMs = performance.now();
    const { hosts } = await observeSettled([], {
      purpose: PREVIEW,
      fleet: machines.fleet,
      controlPlanes: [],
      signal,
      onProgress: () => undefined,
    });
    expect(performance.now() - beganMs).toBeLessThan(15_000);
    expect(hosts[toHostId('w-2')]).toMatchObject({
      state: 'unreachable',
      why: containing('did not answer in time'),
      advice: containing('to test the login: ssh '),
    });
  });
});

describe.concurrent('status', { timeout: TEST_MS }, () => {
  test.for(PARTS)(
    'answers within ten seconds, and calls a node slow whose %s takes longer',
    async (part, { expect }) => {
      await using machines = await workers(part);
      const beganMs = performance.now();
      const { hosts } = await observeStatus({ fleet: machines.fleet, controlPlanes: [], probes: () => [], signal });
      expect(performance.now() - beganMs).toBeLessThan(10_000);
      expect(hosts[toHostId('w-2')]).toEqual({
        state: 'unknown',
        code: 'slow',
        why: 'it is connected, but slow: no answer within 8 s',
      });
    },
  );

  test('does not call a node slow that is off', async ({ expect }) => {
    using dead = await deadPort();
    await using machines = await workers({ port: dead.port });
    const { hosts } = await observeStatus({ fleet: machines.fleet, controlPlanes: [], probes: () => [], signal });
    expect(hosts[toHostId('w-2')]).toMatchObject({ state: 'unreachable' });
  });
});

describe('limits', () => {
  afterEach(() => void vi.unstubAllEnvs());

  async function onHost<T>(use: (host: Host) => Promise<T>, slowPart?: LoginPart): Promise<T> {
    const bench = await startHostBench();
    try {
      if (slowPart !== undefined) bench.server.delay(slowPart, TEST_MS);
      await using opened = openSshHosts([bench.target], {
        signal,
        layout: bench.layout,
        ...(slowPart !== undefined && { patience: { loginMs: 2000 } }),
      });
      return await use(opened.hosts.get('cp-1')!);
    } finally {
      await bench.close();
    }
  }

  test.each([
    ['authentication', 'did not complete the login within 2 s'],
    ['session', 'did not start a command within 2 s'],
  ] as const)('an %s that never ends is an error that names the setting and shows a command', async (part, words) => {
    await expect(onHost((host) => host.read(':', { signal, timeoutMs: TEST_MS }), part)).rejects.toMatchObject({
      code: 'host-unreachable',
      message: `cp-1 (127.0.0.1) is connected, but ${words}`,
      hint: expect.stringMatching(/set KUBEWRIGHT_TIMEOUT_FACTOR=3\. .*: ssh /) as string,
    });
  });

  test('the factor lengthens the limit of a script, and reaches the waits in looks and in steps', async () => {
    const script = `sleep 1.5; echo ${limit(5)}`;
    await expect(onHost((host) => host.read(script, { signal, timeoutMs: 1000 }))).rejects.toMatchObject({
      message: 'a script on cp-1 did not end within 1 s',
    });
    vi.stubEnv('KUBEWRIGHT_TIMEOUT_FACTOR', '20');
    await onHost(async (host) => {
      const step = async (mode: 'attached' | 'detached') =>
        linesOf(await collect(host.run(request(script, { mode, deadlineMs: 1000 }), signal)));
      expect(
        await Promise.all([host.read(script, { signal, timeoutMs: 1000 }), step('attached'), step('detached')]),
      ).toEqual(['100\n', ['100'], ['100']]);
    });
  });

  test('behind a proxy, a late greeting may be a machine that is off, and gets no second try', async () => {
    const bench = await startHostBench();
    const log = join(bench.root, 'tries');
    try {
      const sshArguments = ['-o', `ProxyCommand=sh -c 'echo try >> ${log}; cat > /dev/null; :'`];
      await using opened = openSshHosts([bench.target], { signal, sshArguments, connectSeconds: 2 });
      await expect(opened.hosts.get('cp-1')!.read(':', { signal, timeoutMs: 1000 })).rejects.toMatchObject({
        hint: containing('KUBEWRIGHT_TIMEOUT_FACTOR=3'),
      });
      expect(readFileSync(log, 'utf8')).toBe('try\n');
    } finally {
      await bench.close();
    }
  });

  test.each(['0', '1.5', '101', 'slow', '2; reboot'])('%j is no factor', (text) => {
    vi.stubEnv('KUBEWRIGHT_TIMEOUT_FACTOR', text);
    expect(() => openSshHosts([], { signal })).toThrow('must be a whole number from 1 to 100');
  });
});
