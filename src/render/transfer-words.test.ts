import { expect, it } from 'vitest';
import { planJson } from '../contract/plan.ts';
import { sendsWords, sumOfTransfers, transferWords } from './transfer-words.ts';

const MB = 1_000_000;

it.each([
  ['at the start', { sentBytes: 0, totalBytes: 313 * MB, sinceMs: 0, untilMs: 5000 }, 'sending 0% of 313.0 MB'],
  [
    'before the speed is known',
    { sentBytes: 10 * MB, totalBytes: 313 * MB, sinceMs: 0, untilMs: 500 },
    'sending 3% of 313.0 MB',
  ],
  [
    'later',
    { sentBytes: 113 * MB, totalBytes: 313 * MB, sinceMs: 1000, untilMs: 11_000 },
    'sending 36% of 313.0 MB, 11.3 MB/s, 17s left',
  ],
  [
    'at the end',
    { sentBytes: 313 * MB, totalBytes: 313 * MB, sinceMs: 0, untilMs: 30_000 },
    'sending 100% of 313.0 MB',
  ],
  ['if nothing was missing', { sentBytes: 0, totalBytes: 0, sinceMs: 0, untilMs: 0 }, 'sending 100% of 0.0 MB'],
])('says %s how far an upload is', (_, transfer, words) => {
  expect(transferWords(transfer)).toBe(words);
});

it('sums up nodes, with what has not started', () => {
  const one = { sentBytes: 50 * MB, totalBytes: 100 * MB, sinceMs: 0, untilMs: 10_000 };
  const two = { sentBytes: 50 * MB, totalBytes: 100 * MB, sinceMs: 5000, untilMs: 20_000 };
  expect(transferWords(sumOfTransfers([one, two], 400 * MB))).toBe('sending 25% of 400.0 MB, 5.0 MB/s, 1m 00s left');
  expect(transferWords(sumOfTransfers([one, two], 0))).toBe('sending 50% of 200.0 MB, 5.0 MB/s, 20s left');
});

it('says of a plan what it sends, if it sends anything', () => {
  const plan = planJson({ cluster: 'demo', desired: '', basis: [], steps: [], texts: {} });
  expect([sendsWords(plan), sendsWords({ ...plan, sendsBytes: 938.5 * MB })]).toEqual(['', ', sends about 938.5 MB']);
  expect(sendsWords({ ...plan, sendsBytes: 313 * MB, sharesBytes: 938.5 * MB })).toBe(
    ', sends about 313.0 MB, and nodes share 938.5 MB',
  );
});
