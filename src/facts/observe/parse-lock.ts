import type { LockFact } from '../host-facts.ts';
import { unreadable } from './sections.ts';

/** Each run adds one. This limit is enough for one run every second for thirty years. */
const MOST_RUNS = 1_000_000_000;

/** A lock file as the host adapter writes it. `until` is in seconds of the host's clock, and 0 after a release. */
interface LockFile {
  readonly token: number;
  readonly runId: string;
  readonly until: number;
  readonly holder: { readonly owner: string; readonly since: string; readonly expires: string };
}

/**
 * Reads the lock file and, on the next line, the host's clock. Undefined if there is no lock, or none that the host
 * itself would respect. Throws `remote-failed` for a number that real runs cannot reach, because the next run would
 * have to use a higher one.
 */
export function parseLock(text: string): LockFact | undefined {
  const lock = readLock(text);
  if (lock !== undefined && !(Number.isInteger(lock.token) && lock.token >= 0 && lock.token <= MOST_RUNS))
    throw unreadable(
      `its lock has the impossible run number ${JSON.stringify(lock.token).slice(0, 40)}. Find out who wrote it. Then delete /var/lib/kubewright/lock.json there while no run is active`,
    );
  return lock;
}

function readLock(text: string): LockFact | undefined {
  if (text === '') return undefined;
  const [line = '', clock = ''] = text.split('\n');
  try {
    const { token, runId, until, holder } = JSON.parse(line) as LockFile;
    const { owner, since, expires } = holder;
    const isHeld = until > Number(clock);
    return { token, runId, owner, since, expires, isHeld, ...(!isHeld && until > 0 && { isExpired: true }) };
  } catch {
    // The host's lock program ignores such a file and writes a new one.
    return undefined;
  }
}
