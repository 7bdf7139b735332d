import { mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { acquireLock, lockState } from './entry-lock.ts';

it('a holder with another host name keeps the lock only while it touches its file', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'kw-lock-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { signal } = new AbortController();
  await acquireLock(dir, { signal, isDone: () => Promise.resolve(false), onWait: () => undefined });
  const file = join(dir, '1');
  const written = JSON.parse(await readFile(file, 'utf8')) as object;
  const ownerAfterSilence = async (changes: object): Promise<unknown> => {
    await writeFile(file, JSON.stringify({ ...written, ...changes }));
    await utimes(file, new Date(), new Date(Date.now() - 180_000));
    return (await lockState(dir)).owner;
  };
  expect(await ownerAfterSilence({})).not.toBe('free');
  expect(await ownerAfterSilence({ host: 'cafe.local' })).toBe('free');
  vi.advanceTimersToNextTimer();
  await expect.poll(async () => (await lockState(dir)).owner, { timeout: 10_000 }).not.toBe('free');
});
