import { execFileSync } from 'node:child_process';

/** The time that an empty Node program takes on the host on which the limits of these tests were measured. */
const REFERENCE_MS = 64;
const RUNS = 7;

function medianStartMs(): number {
  const times = Array.from({ length: RUNS }, () => {
    const began = performance.now();
    execFileSync(process.execPath, ['-e', '0']);
    return performance.now() - began;
  });
  return times.toSorted((a, b) => a - b)[Math.floor(RUNS / 2)] ?? REFERENCE_MS;
}

/**
 * How much slower this host is now than that one, at least 1.
 * Tests multiply their limits with it, because these are for kubewright and not for the processor.
 */
export function hostPace(): number {
  return Math.max(1, medianStartMs() / REFERENCE_MS);
}
