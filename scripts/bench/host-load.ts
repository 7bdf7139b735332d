import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { pollUntil } from '../../src/util/poll.ts';

/** A lab cluster without work takes about a quarter of two processors. */
const IDLE_SHARE = 0.35;
const SAMPLE_MS = 3000;
const MOST_MS = 30_000;

/** Processor time that the whole host has used. */
export const busySeconds = (): number =>
  cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;

/** The unit of `/proc/stat`, and its column for stolen time (proc(5)). */
const [TICKS_PER_SECOND, STEAL_COLUMN] = [100, 8];

/** Processor time that this host wanted, and that its hypervisor gave to other machines. */
const stolenSeconds = (): number =>
  Number(readFileSync('/proc/stat', 'utf8').split(/\s+/)[STEAL_COLUMN]) / TICKS_PER_SECOND;

/** Returns a function that tells how many percent of the processors other machines have taken since this call. */
export function watchStolen(): () => number {
  const [beganMs, before] = [performance.now(), stolenSeconds()];
  return () => Math.round((100_000 * (stolenSeconds() - before)) / (performance.now() - beganMs) / cpus().length);
}

const WATCH_MS = 500;

/** Returns a function that tells in how many percent of the time since this call the host was idle, and ends the watch. */
export function watchWaiting(): () => number {
  const shares: number[] = [];
  let last = { atMs: performance.now(), busy: busySeconds() };
  const timer = setInterval(() => {
    const now = { atMs: performance.now(), busy: busySeconds() };
    shares.push((1000 * (now.busy - last.busy)) / (now.atMs - last.atMs) / cpus().length);
    last = now;
  }, WATCH_MS).unref();
  return () => {
    clearInterval(timer);
    return Math.round((100 * shares.filter((share) => share < IDLE_SHARE).length) / Math.max(1, shares.length));
  };
}

/**
 * Waits until the cluster has finished the work that the last change caused.
 * On a host that stays busy, it returns after half a minute.
 */
export async function awaitIdleHost(): Promise<void> {
  const beganMs = performance.now();
  const taken = (): number => busySeconds() + stolenSeconds();
  let last = { atMs: beganMs, busy: taken() };
  const isIdle = async (): Promise<true | undefined> => {
    const now = { atMs: performance.now(), busy: taken() };
    if (now.atMs - last.atMs < SAMPLE_MS) return undefined;
    const share = (1000 * (now.busy - last.busy)) / (now.atMs - last.atMs) / cpus().length;
    last = now;
    return share < IDLE_SHARE || now.atMs - beganMs > MOST_MS ? true : undefined;
  };
  await pollUntil(isIdle, { what: 'an idle host', deadlineMs: 2 * MOST_MS, everyMs: 500 });
}
