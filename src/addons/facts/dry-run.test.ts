import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { parseDryRuns } from './dry-run.ts';

const status = (code: number, message: string): string =>
  gzipSync(`${JSON.stringify({ kind: 'Status', message })}\n#${code}\n`).toString('base64');

/** The answer for one object that does not exist. */
function answer(code: number, message: string): string {
  const sections = { live: status(404, 'not found'), polite: status(code, message), forced: status(code, message) };
  return JSON.stringify(
    Object.fromEntries(
      Object.entries(sections).flatMap(([name, text]) => [
        [name, btoa(text)],
        [`${name}.exit`, 0],
      ]),
    ),
  );
}

it('reads why the API server rejects an object', () => {
  expect(parseDryRuns(answer(422, 'spec.replicas: Invalid value'), [{}])).toMatchObject([
    { live: undefined, result: { code: 422, message: 'spec.replicas: Invalid value' } },
  ]);
});

it.each([429, 503, 504])('does not take the status %d for a fault of the object', (code) => {
  expect(() => parseDryRuns(answer(code, 'later'), [{}])).toThrow(
    expect.objectContaining({ code: 'remote-failed', retry: 'safe' }),
  );
});
