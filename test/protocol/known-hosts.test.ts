import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { containing, startHostBench, type HostBench } from './host-bench.ts';

let bench: HostBench;
beforeAll(async () => void (bench = await startHostBench()));
afterAll(() => bench.close());

/** Reads from the host with this ssh configuration of the user, and a known hosts file of these lines. */
async function read(configuration: string, known: string): Promise<string> {
  const [config, knownHostsFile] = ['config', 'named'].map((name) => join(bench.root, name)) as [string, string];
  writeFileSync(config, `Host *\n  ${configuration}\n`);
  writeFileSync(knownHostsFile, known);
  const { signal } = new AbortController();
  await using opened = openSshHosts([{ ...bench.target, knownHostsFile }], {
    signal,
    sshArguments: ['-F', config],
    layout: bench.layout,
  });
  return (await opened.hosts.get('cp-1')?.read('echo in', { signal, timeoutMs: 10_000 })) ?? '';
}

test.each([
  ['a command that gives keys', () => `KnownHostsCommand /bin/cat ${bench.target.knownHostsFile}`],
  ['no check of this machine itself', () => 'NoHostAuthenticationForLocalhost yes'],
  ['another file', () => `UserKnownHostsFile ${bench.target.knownHostsFile}`],
  ['no check at all', () => 'StrictHostKeyChecking no'],
])('only the named known hosts count, whatever the user has set: %s', async (_words, configuration) => {
  await expect(read(configuration(), '')).rejects.toMatchObject({
    code: 'host-unreachable',
    message: containing('has an unknown host key'),
  });
});

test('a host that is in the named file is reached, and changes nothing in it', async () => {
  const known = readFileSync(bench.target.knownHostsFile ?? '', 'utf8');
  expect(await read('UpdateHostKeys yes', known)).toBe('in\n');
  expect(readFileSync(join(bench.root, 'named'), 'utf8')).toBe(known);
});
