import { expect, it } from 'vitest';
import { demoSource } from './demo-source.ts';

it.each([
  [true, 'upstream', /servers are reachable.* downloads .* about a minute/],
  [false, 'go', /are unreachable.* builds .* 15 to 35 minutes/],
])(
  'with an empty cache and reachable publishers: %s, the demo takes source %s and says how long that takes',
  async (isReachable, maker, words) => {
    const chosen = await demoSource({
      root: '/nonexistent',
      signal: new AbortController().signal,
      askUpstream: async () => (isReachable ? undefined : 'no answer'),
    });
    expect(chosen).toEqual({ maker, isCached: false, words: expect.stringMatching(words) as string });
  },
);
