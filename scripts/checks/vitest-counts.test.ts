import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { vitestCounts } from './vitest-counts.ts';

/** A report: for each file its status and those of its tests. */
function report(...files: readonly (readonly [status: string, ...tests: string[]])[]): string {
  return JSON.stringify({
    testResults: files.map(([status, ...tests], n) => ({
      name: resolve(`${n}.test.ts`),
      status,
      assertionResults: tests.map((test, k) => ({ fullName: `does ${k}`, status: test })),
    })),
  });
}

describe('vitestCounts', () => {
  it.each([
    ['tests that pass', report(['passed', 'passed', 'passed']), 0, { passed: 2, failed: 0 }],
    [
      'a failed test',
      report(['failed', 'passed', 'failed'], ['passed', 'passed']),
      1,
      { passed: 2, failed: 1, failures: ['0.test.ts > does 1'] },
    ],
    [
      'a file that does not load',
      report(['failed'], ['passed', 'passed']),
      1,
      { passed: 1, failed: 1, failures: ['0.test.ts'] },
    ],
    [
      'a file whose hook fails after its tests',
      report(['failed', 'passed']),
      1,
      { passed: 1, failed: 1, failures: ['0.test.ts'] },
    ],
    [
      'an error outside of tests',
      report(['passed', 'passed']),
      1,
      { passed: 1, failed: 1, why: 'vitest ended with exit code 1 although no test failed' },
    ],
    ['no test', report(), 0, { passed: 0, failed: 1, why: 'there is no test to run' }],
    [
      'skipped tests alone',
      report(['passed', 'skipped']),
      0,
      { passed: 0, failed: 1, skipped: 1, skippedParts: ['0.test.ts'], why: 'there is no test to run' },
    ],
    [
      'tests that did not run',
      report(['passed', 'passed', 'skipped', 'pending', 'todo']),
      0,
      { passed: 1, failed: 0, skipped: 3 },
    ],
    ['a crash', undefined, 137, { passed: 0, failed: 1, why: 'vitest ended with exit code 137 and left no report' }],
    [
      'a crash while it wrote',
      '{"testResults": [',
      1,
      { passed: 0, failed: 1, why: 'vitest ended with exit code 1 and left no report' },
    ],
  ])('counts %s', (_what, text, exitCode, counts) => {
    expect(vitestCounts(text, exitCode)).toEqual(counts);
  });

  it('tells the start of a message, without the places in the code', () => {
    const failureMessages = [
      'AssertionError: expected 1 to be 2\n    at /somewhere/a.test.ts:3:4\n\n\u001B[31m- 2\u001B[39m\n+ 1',
      ...Array.from({ length: 20 }, (_, n) => `line ${n}`),
    ];
    const text = JSON.stringify({
      testResults: [
        {
          name: resolve('a.test.ts'),
          status: 'failed',
          assertionResults: [{ fullName: 'adds', status: 'failed', failureMessages }],
        },
      ],
    });
    const [failure = ''] = vitestCounts(text, 1).failures ?? [];
    expect(failure.split('\n').slice(0, 5)).toEqual([
      'a.test.ts > adds',
      '    AssertionError: expected 1 to be 2',
      '    - 2',
      '    + 1',
      '    line 0',
    ]);
    expect(failure.split('\n')).toHaveLength(13);
  });

  it('tells why a file does not load', () => {
    const text = JSON.stringify({
      testResults: [
        { name: resolve('a.test.ts'), status: 'failed', message: 'Cannot find module', assertionResults: [] },
      ],
    });
    expect(vitestCounts(text, 1).failures).toEqual(['a.test.ts\n    Cannot find module']);
  });
});

it('names a group of which no test ran, although others of its file did', () => {
  const tests = [
    { fullName: 'a', ancestorTitles: [], status: 'passed' },
    { fullName: 'b', ancestorTitles: ['upgrade'], status: 'skipped' },
    { fullName: 'c', ancestorTitles: ['reset'], status: 'skipped' },
    { fullName: 'd', ancestorTitles: ['reset'], status: 'passed' },
  ];
  const text = JSON.stringify({ testResults: [{ name: 'x.test.ts', status: 'passed', assertionResults: tests }] });
  expect(vitestCounts(text, 0).skippedParts).toEqual(['x.test.ts > upgrade']);
});

it('does not count the stages as skipped after which a run continues', () => {
  const tests = [
    { fullName: 'a', status: 'skipped', meta: { hasPassedEarlier: true } },
    { fullName: 'b', status: 'passed', meta: { hasPassedEarlier: false } },
    { fullName: 'c', status: 'skipped', meta: {} },
  ];
  const text = JSON.stringify({ testResults: [{ name: 'x.test.ts', status: 'passed', assertionResults: tests }] });
  expect(vitestCounts(text, 0)).toEqual({ passed: 1, failed: 0, skipped: 1 });
});
