import { cpus } from 'node:os';
import { pollUntil } from '../../src/util/poll.ts';

/** A lab cluster without work takes about a quarter of two processors. */
const IDLE_SHARE = 0.35;
const SAMPLE_MS = 3000;
const MOST_MS = 30_000;

/** Processor time that the whole host has used. */
export const busySeconds = (): number => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;

/** Waits until the cluster has finished the work that the last change caused. On a host that stays busy, it returns after half a minute. */
export async function awaitIdleHost(): Promise<void> {
  const beganMs = performance.now();
  let last = { atMs: beganMs, busy: busySeconds() };
  const isIdle = async (): Promise<true | undefined> => {
    const now = { atMs: performance.now(), busy: busySeconds() };
    if (now.atMs - last.atMs < SAMPLE_MS) return undefined;
    const share = (1000 * (now.busy - last.busy)) / (now.atMs - last.atMs) / cpus().length;
    last = now;
    return share < IDLE_SHARE || now.atMs - beganMs > MOST_MS ? true : undefined;
  };
  await pollUntil(isIdle, { what: 'an idle host', deadlineMs: 2 * MOST_MS, everyMs: 500 });
}
