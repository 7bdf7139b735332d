import { readTimes, type Times } from './test-times.ts';

/** A share, because the recorded seconds depend on the host. */
const QUICK_SHARE = 0.15;

/** These need Go, dnf, jq or shellcheck, which `make test-fast` does not install. */
export const NEED_PROGRAMS: readonly string[] = [
  'src/actions/shellcheck',
  'src/artifacts/go-build',
  'src/artifacts/published-releases',
  'src/facts/machine/os-updates',
  'test/tooling/sent-scripts',
  'test/tooling/workflows',
].map((path) => `${path}.test.ts`);

/** All files but the quickest, which together take `QUICK_SHARE` of the time. */
export function slowOf(times: Times): readonly string[] {
  const sorted = Object.entries(times).sort(([, a], [, b]) => a - b);
  let left = QUICK_SHARE * sorted.reduce((sum, [, seconds]) => sum + seconds, 0);
  return sorted.flatMap(([path, seconds]) => {
    left -= seconds;
    return left < 0 ? [path] : [];
  });
}

/** The unit tests that `make test-fast` leaves to `make test`. A file without a recorded time is in both. */
export const slowTests = (): readonly string[] => [...NEED_PROGRAMS, ...slowOf(readTimes('unit'))];
