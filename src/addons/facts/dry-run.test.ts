import { expect, it } from 'vitest';
import { parseDryRun } from './dry-run.ts';

const status = (code: number, message: string) => ({ status: code, text: JSON.stringify({ kind: 'Status', message }) });

/** The replies for one object that does not exist. */
const replies = (code: number, message: string) => [
  status(404, 'not found'),
  status(code, message),
  status(code, message),
];

it('reads why the API server rejects an object', () => {
  expect(parseDryRun(replies(422, 'spec.replicas: Invalid value'))).toMatchObject({
    live: undefined,
    result: { code: 422, message: 'spec.replicas: Invalid value' },
  });
});

it.each([0, 429, 503, 504])('does not take the status %d for a fault of the object', (code) => {
  expect(() => parseDryRun(replies(code, 'later'))).toThrow(
    expect.objectContaining({ code: 'remote-failed', retry: 'safe' }),
  );
});
