import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { EXIT_ON_SIGNAL } from './signals.ts';

it.each(['HUP', 'INT', 'TERM', 'PIPE'])('cleans up to the end, although SIG%s comes twice', (signal) => {
  const script = `trap 'kill -${signal} $$; echo cleaned' EXIT; ${EXIT_ON_SIGNAL}; kill -${signal} $$; echo went on`;
  expect(spawnSync('sh', ['-c', script], { encoding: 'utf8' })).toMatchObject({ status: 1, stdout: 'cleaned\n' });
});
