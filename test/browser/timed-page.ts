import type { Browser, Locator, Request } from 'playwright-core';
import { expect } from 'vitest';
import { watchPage, type WatchedPage } from './watched-page.ts';

const STEP_MS = 2000;

export interface TimedPage extends WatchedPage {
  /** The last part of the path of each request so far. */
  readonly asked: readonly string[];
  /** Paths whose answer the test holds back. The clock does not wait for them. */
  readonly held: Set<string>;
  readonly pass: (seconds: number) => Promise<void>;
  /** Lets time pass until the page shows this, and fails if that takes longer. */
  readonly shows: (locator: Locator, withinSeconds: number) => Promise<void>;
}

/** A page with a fake clock. The clock jumps only between requests, so a slow host does not look like a slow cluster. */
export async function timePage(browser: Browser, url: string): Promise<TimedPage> {
  const asked: string[] = [];
  const held = new Set<string>();
  const open = new Set<Request>();
  const nameOf = (request: Request): string => request.url().split('/').at(-1) ?? '';
  const watched = await watchPage(browser, url, async (page) => {
    page.on('request', (request) => (open.add(request), asked.push(nameOf(request))));
    page.on('requestfinished', (request) => open.delete(request));
    page.on('requestfailed', (request) => open.delete(request));
    await page.clock.install();
  });
  const step = async (): Promise<void> => {
    await watched.page.clock.fastForward(STEP_MS);
    // An answer may lead to another request, and is drawn a moment after it has arrived.
    for (let before = -1; before !== asked.length;) {
      before = asked.length;
      await expect
        .poll(() => [...open].map(nameOf).filter((name) => !held.has(name)), { interval: 5, timeout: 60_000 })
        .toEqual([]);
      await watched.page.evaluate('0');
    }
  };
  return {
    ...watched,
    asked,
    held,
    pass: async (seconds) => {
      for (let ms = 0; ms < 1000 * seconds; ms += STEP_MS) await step();
    },
    shows: async (locator, withinSeconds) => {
      for (let ms = 0; ms < 1000 * withinSeconds && (await locator.count()) === 0; ms += STEP_MS) await step();
      await locator.waitFor({ timeout: 3000 });
    },
  };
}
