import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { NEED_PROGRAMS, slowOf, slowTests } from './slow-tests.ts';

it('lists only files that exist, so that a rename does not break make test-fast', () => {
  expect(NEED_PROGRAMS.filter((path) => !existsSync(join(import.meta.dirname, '../..', path)))).toEqual([]);
});

it.each([1, 4])('leaves out the same files on a host that is %i times as slow', (pace) => {
  const times = { sweep: 80 * pace, quick: 4 * pace, long: 10 * pace, short: 6 * pace };
  expect(slowOf(times)).toEqual(['long', 'sweep']);
});

it('finds the recorded times', () => expect(slowTests()).toContain('src/sim/removal.test.ts'));
