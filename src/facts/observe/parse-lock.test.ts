import { expect, it } from 'vitest';
import { parseLock } from './parse-lock.ts';

const holder = {
  runId: 'r1',
  token: 4,
  owner: 'ops@desk pid 7',
  since: '2026-01-01T00:00:00Z',
  expires: '2026-01-01T00:00:30Z',
};
const file = (until: number): string => JSON.stringify({ token: 4, runId: 'r1', until, holder });

it.each([
  ['held', 131, { isHeld: true }],
  ['expired', 130, { isHeld: false, isExpired: true }],
  ['given back', 0, { isHeld: false }],
])('is %s', (_what, until, state) => expect(parseLock(`${file(until)}\n130\n`)).toEqual({ ...holder, ...state }));

it('may never have been taken', () => expect(parseLock('')).toBeUndefined());

it.each(['{', 'null', '{"token":4}', '130\n'])('is none as %j', (text) => expect(parseLock(text)).toBeUndefined());

it.each([Number.MAX_SAFE_INTEGER, 1e300, -1, 1.5, '7', null])('has no number like %j', (token) =>
  expect(() => parseLock(`${JSON.stringify({ token, runId: 'r1', until: 0, holder })}\n130\n`)).toThrow(
    'delete /var/lib/kubewright/lock.json there',
  ),
);
