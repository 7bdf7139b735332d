import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { HostTarget } from '../../src/hosts/host.ts';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { hostLayout } from '../../src/shell/remote-paths.ts';
import { containing, makeKey, startHostBench, type HostBench } from './host-bench.ts';
import { startSshTestServer, type SshTestServer } from './ssh-test-server.ts';

let bench: HostBench;
let bastion: SshTestServer;
let config: string;

beforeAll(async () => {
  bench = await startHostBench();
  const file = (name: string): string => join(bench.root, name);
  const hostPublicKey = makeKey(file('bastion-host-key'));
  const authorizedKey = makeKey(file('bastion-id'));
  bastion = await startSshTestServer({
    authorizedKey,
    hostKey: readFileSync(file('bastion-host-key'), 'utf8'),
    path: hostLayout.path,
  });
  writeFileSync(file('bastion-known'), `[127.0.0.1]:${bastion.port} ${hostPublicKey}\n`);
  config = file('config');
  // The user's own ssh configuration says how the jump host is logged in to.
  writeFileSync(
    config,
    `Host bastion\n  HostName 127.0.0.1\n  Port ${bastion.port}\n  User ops\n` +
      `  IdentityFile ${file('bastion-id')}\n  UserKnownHostsFile ${file('bastion-known')}\n`,
  );
});
afterAll(async () => {
  await bastion.close();
  await bench.close();
});

test('a machine behind a jump host is reached through it, with a key and known hosts of its own', async () => {
  const { signal } = new AbortController();
  await using opened = openSshHosts([{ ...bench.target, jump: 'bastion' }], {
    signal,
    sshArguments: ['-F', config],
    layout: bench.layout,
  });
  expect(await opened.hosts.get('cp-1')?.read('echo from behind', { signal, timeoutMs: 10_000 })).toBe('from behind\n');
  expect(bastion.forwarded).toEqual([`127.0.0.1:${bench.server.port}`]);
  expect(bastion.commands).toEqual([]);
});

test('many machines behind a jump host are reached, though its sshd drops some of many logins at once', async () => {
  const { signal } = new AbortController();
  const targets = Array.from({ length: 12 }, (_, index) => ({
    ...bench.target,
    name: `node-${index}`,
    jump: 'bastion',
  }));
  await using opened = openSshHosts(targets, { signal, sshArguments: ['-F', config], layout: bench.layout });
  bastion.limitLogins(8);
  const answers = await Promise.all(
    targets.map(async ({ name }) => opened.hosts.get(name)?.read('echo here', { signal, timeoutMs: 30_000 })),
  );
  expect(answers).toEqual(targets.map(() => 'here\n'));
  expect(bastion.dropped()).toBe(0);
});

test('a login that the jump host drops is tried again', async () => {
  const { signal } = new AbortController();
  await using opened = openSshHosts([{ ...bench.target, jump: 'bastion' }], {
    signal,
    sshArguments: ['-F', config],
    layout: bench.layout,
  });
  bastion.refuse(2);
  expect(await opened.hosts.get('cp-1')?.read('echo here', { signal, timeoutMs: 30_000 })).toBe('here\n');
});

/** The answer or the error of each of some machines. `lines` come first in the user's configuration. */
async function outcomes(lines: string, own: Partial<HostTarget>, count = 1, connectSeconds = 10): Promise<unknown[]> {
  const { signal } = new AbortController();
  const path = join(bench.root, 'other-config');
  writeFileSync(path, `${lines}\n${readFileSync(config, 'utf8')}`);
  const targets = Array.from({ length: count }, (_, index) => ({ ...bench.target, name: `n-${index}`, ...own }));
  await using opened = openSshHosts(targets, {
    signal,
    sshArguments: ['-F', path],
    layout: bench.layout,
    connectSeconds,
  });
  const reads = [...opened.hosts.values()].map((host) => host.read('echo here', { signal, timeoutMs: 30_000 }));
  return await Promise.all(reads.map((read) => read.catch((error: unknown) => error)));
}

const keyless = (known: string): string =>
  `Host gate\n HostName 127.0.0.1\n Port ${bastion.port}\n UserKnownHostsFile ${join(bench.root, known)}\n`;

test.each([
  ['the jump host gate has an unknown host key', 'empty', '', { jump: 'gate' }],
  ['the jump host gate rejected the login', 'bastion-known', '', { jump: 'gate' }],
  ['the jump host gate rejected the login', 'bastion-known', 'Host 127.0.0.1\n ProxyJump gate', {}],
])('%s: every node says so, after two logins (%#)', async (words, known, lines, own) => {
  const before = bastion.connections();
  const errors = await outcomes(keyless(known) + lines, own, 10);
  for (const error of errors) expect(error).toMatchObject({ message: containing(words), retry: 'never' });
  expect(bastion.connections() - before).toBe(2);
});

test.each([
  ['Token has expired and refresh failed', 'reports an expired login', 'never', 2],
  ['TargetNotConnected', 'gave no connection', 'safe', 5],
])('a ProxyCommand that prints "%s" %s', async (said, words, retry, starts) => {
  const log = join(bench.root, `starts-${retry}`);
  const errors = await outcomes(`ProxyCommand sh -c 'printf x >> ${log}; echo ${said} >&2'`, {}, 5);
  for (const error of errors) expect(error).toMatchObject({ message: containing(words), details: [said], retry });
  expect(readFileSync(log, 'utf8')).toHaveLength(starts);
});

test('each of several jump hosts is offered the keys of the cluster file', async () => {
  const jumpIdentityFile = join(bench.root, "100% o'key");
  writeFileSync(jumpIdentityFile, readFileSync(join(bench.root, 'bastion-id')), { mode: 0o600 });
  const inner = `Host 127.0.0.1\n UserKnownHostsFile ${bench.target.knownHostsFile}`;
  const jump = `gate,root@127.0.0.1:${bench.server.port}`;
  expect(await outcomes(keyless('bastion-known') + inner, { jump, jumpIdentityFile })).toEqual(['here\n']);
});

test('a ProxyCommand may start more slowly than a machine must answer', async () => {
  const lines = `ProxyCommand sh -c 'sleep 2.1; exec ssh -F ${config} -W %h:%p bastion'`;
  expect(await outcomes(lines, {}, 1, 2)).toEqual(['here\n']);
});

test('a login that the node rejects is not blamed on the jump host', async () => {
  const errors = await outcomes('', { jump: 'bastion', identityFile: join(bench.root, 'bastion-id') });
  expect(errors).toMatchObject([{ message: `n-0 (127.0.0.1:${bench.server.port}) rejected the login` }]);
});

test("a jump host from the user's configuration also gets only eight logins at a time", async () => {
  const before = bastion.dropped();
  bastion.limitLogins(8);
  bastion.delay('authentication', 1000);
  expect(new Set(await outcomes('Host 127.0.0.1\n ProxyJump bastion', {}, 14))).toEqual(new Set(['here\n']));
  expect(bastion.dropped()).toBe(before);
});
