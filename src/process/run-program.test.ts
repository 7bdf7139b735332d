import { expect, it } from 'vitest';
import { runProgram } from './run-program.ts';

const failed = (words: string): unknown =>
  expect.objectContaining({ code: 'program-failed', message: expect.stringContaining(words) as unknown });

it.each(['stdout', 'stderr'])('ends a program that prints without end on %s', async (stream) => {
  await expect(runProgram('sh', ['-c', `tr '\\0' x < /dev/zero >&${stream === 'stdout' ? 1 : 2}`])).rejects.toEqual(
    failed('it printed more than 67108864 bytes'),
  );
});

it('ends a program that does not end', async () => {
  await expect(runProgram('sleep', ['30'], { deadlineMs: 100 })).rejects.toEqual(
    failed('sleep was stopped because it did not finish within 0.1 s'),
  );
});

it('tells an interruption from both', async () => {
  await expect(runProgram('sleep', ['30'], { signal: AbortSignal.timeout(50) })).rejects.toMatchObject({
    code: 'interrupted',
  });
});
