import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { TestModule } from 'vitest/node';
import { readTimes, TestTimes } from './test-times.ts';

const [A, B] = ['scripts/checks/slow-tests.test.ts', 'scripts/checks/test-times.test.ts'];

const ran = (relativeModuleId: string, duration: number, state = 'passed') =>
  ({
    relativeModuleId,
    project: { name: 'unit' },
    state: () => state,
    diagnostic: () => ({ duration }),
  }) as unknown as TestModule;

it('keeps the time of a file that has failed or did not run, and forgets a deleted file', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'test-times-'));
  const times = new TestTimes(folder.path);
  times.onTestRunEnd([ran(A, 1240), ran(B, 3000), ran('src/deleted.test.ts', 500)]);
  times.onTestRunEnd([ran(A, 10, 'failed')]);
  expect(readTimes('unit', folder.path)).toEqual({ [A]: 1.2, [B]: 3 });
  times.onTestRunEnd([ran(A, 2000)]);
  expect(readTimes('unit', folder.path)).toEqual({ [A]: 2, [B]: 3 });
});
