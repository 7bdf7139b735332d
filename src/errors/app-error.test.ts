import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { AppError } from './app-error.ts';

it('words what was changed, and keeps the rest for other lines', () => {
  expect(new AppError('host-unreachable', 'w-1 is down', { changed: 'nothing' })).toMatchObject({
    message: 'w-1 is down; nothing was changed',
    what: 'w-1 is down',
  });
  expect(new AppError('host-unreachable', 'w-1 is down').message).toBe('w-1 is down');
});

it('a refusal without advice does not compile', () => {
  // @ts-expect-error It has no hint.
  expect(new AppError('refused', 'w-1 is down').command).toBeUndefined();
});

/** After a repair or a first upgrade, such a message would stay as it is, and be wrong. */
it("no message has the words of changed: 'nothing'", () => {
  const sources = join(import.meta.dirname, '..');
  const paths = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /(?<!\.test)\.ts$/.test(path),
  );
  expect(paths.filter((path) => readFileSync(join(sources, path), 'utf8').includes('; nothing was changed'))).toEqual(
    [],
  );
});
