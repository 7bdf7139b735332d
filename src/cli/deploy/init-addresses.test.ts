import { expect, it } from 'vitest';
import type { FakeVerbs } from '../../app/testing/fake-verbs.ts';
import * as files from '../../app/files/init-cluster-file.ts';
import { runOnBench } from '../testing/cli-bench.ts';

const verbs: FakeVerbs = {
  init: async () => ({ ...files, newestRelease: async () => ({ version: '1.36.3' }) }),
  addresses: async () => ({
    askAddresses: async (targets) => ({
      nodes: new Map(targets.map(({ name }, index) => [name, { address: `10.0.0.2${index}` }])),
      jumpHostKeys: {},
    }),
  }),
};
const init = (...words: readonly string[]) => runOnBench(['init', '--out', '-', ...words], { verbs });

it('writes both addresses, and asks only machines without their own', async () => {
  const { stdout } = await init('--control-plane', '10.0.0.11@203.0.113.7', '--worker', 'a=@203.0.113.8,alias');
  expect(stdout.match(/^ {4}- .*/gm)).toEqual([
    '    - { name: cp-1, address: 10.0.0.11, role: control-plane, ssh: { host: 203.0.113.7 } }',
    '    - { name: a, address: 10.0.0.20, role: worker, ssh: { host: 203.0.113.8 } }',
    '    - { name: w-1, address: 10.0.0.21, role: worker, ssh: { host: alias } }',
  ]);
});

it.each(['root@10.0.0.11', '@', '@-oProxyCommand', '10.0.0.256@host'])('rejects %s', async (word) => {
  expect(await init('--control-plane', word)).toMatchObject({ exitCode: 2, stdout: '' });
});

it.each(['endpoint', 'dns', 'backup'])('shows how to set %s', async (key) => {
  expect((await init()).stdout).toContain(`# ${key}: {`);
});

it.each([
  ['10.0.0.11@127.0.0.300', 'is not an IPv4 address'],
  ['@127.0.0.300', 'is not an IPv4 address'],
  ['10.0.0.11@host --worker 10.0.0.12@HOST', 'cp-1 and w-1 have the same SSH host'],
  ['10.0.0.11 --worker @10.0.0.11', 'cp-1 and w-1 have the same SSH host'],
  ['10.0.0.11 --node-cidr 10.0.0.0/24', '--node-cidr has no effect'],
])('says what is wrong with %s', async (words, message) => {
  const result = await init('--control-plane', ...words.split(' '));
  expect(result).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining(message) });
});
