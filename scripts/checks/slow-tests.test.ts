import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SLOW_TESTS } from './slow-tests.ts';

it('lists only files that exist, so that a rename does not slow make test-fast down', () => {
  const paths = SLOW_TESTS.filter((pattern) => !pattern.includes('*')).flatMap((pattern) => {
    const [start, names = '', end = ''] = pattern.split(/[{}]/);
    return names.split(',').map((name) => `${start}${name}${end}`);
  });
  expect(paths.filter((path) => !existsSync(join(import.meta.dirname, '../..', path)))).toEqual([]);
});
