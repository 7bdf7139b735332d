import { expect, it } from 'vitest';
import { sharedLook } from './shared-look.ts';

const { signal } = new AbortController();

const settled = () => new Promise((resolve) => setImmediate(resolve));

function pending() {
  const looks: { resolve: (answer: string) => void; reject: (error: Error) => void }[] = [];
  return {
    looks,
    ask: sharedLook(() => new Promise<string>((resolve, reject) => void looks.push({ resolve, reject }))),
  };
}

it('gives all who come during a look one new look', async () => {
  const { looks, ask } = pending();
  const first = ask(signal);
  await settled();
  const later = [ask(signal), ask(signal), ask(signal)];
  looks[0]!.resolve('old');
  await settled();
  looks[1]!.resolve('new');
  expect([await first, await Promise.all(later), looks.length]).toEqual(['old', ['new', 'new', 'new'], 2]);
});

it('looks again after a look has failed', async () => {
  const { looks, ask } = pending();
  const first = ask(signal);
  await settled();
  const second = ask(signal);
  looks[0]!.reject(new Error('lost'));
  await expect(first).rejects.toThrow('lost');
  await settled();
  looks[1]!.resolve('new');
  expect(await second).toBe('new');
});

it('shares nothing between callers that stop at different times', async () => {
  const { looks, ask } = pending();
  void ask(signal);
  void ask(new AbortController().signal);
  await settled();
  expect(looks).toHaveLength(2);
});
