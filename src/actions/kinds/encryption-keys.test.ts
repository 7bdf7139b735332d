import { execFileSync } from 'node:child_process';
import { expect, it, vi } from 'vitest';
import { parseReported } from '../../model/reported.ts';
import { NEW_ENCRYPTION_CONFIG } from './encryption-keys.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

it('makes another key each time, in the form that control planes accept', () => {
  const made = [1, 2].map(() => execFileSync('sh', ['-ec', NEW_ENCRYPTION_CONFIG], { encoding: 'utf8' }));
  expect(made.map((text) => parseReported('encryption-config', text))).toEqual(made);
  const [one, two] = made.map((text) => /"secret": "(.*)"/.exec(text)?.[1]);
  expect(one).not.toBe(two);
});
