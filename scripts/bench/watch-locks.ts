import { existsSync, readFileSync } from 'node:fs';
import { runProgram } from '../../src/process/run-program.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { WORK, type BareMachine } from './bare-machines.ts';
import { measureLoad } from './workstation-load.ts';

const RUN = 'bench';
const LOST = 2;

/** The end of this run's lock in seconds since 1970, from the machine's own disk. It is 0 after the release. */
function lockEnd({ name }: BareMachine): number | undefined {
  const path = `${WORK}/${name}/upper/var/lib/kubewright/lock.json`;
  const lock = existsSync(path)
    ? (JSON.parse(readFileSync(path, 'utf8')) as { runId: string; until: number })
    : undefined;
  return lock?.runId === RUN ? lock.until : undefined;
}

/**
 * Lets a run hold the locks of all machines, and cuts the links of the last two after a tenth of the time.
 * Throws if a lock of any other machine expires or stays.
 */
export async function watchLocks(machines: readonly BareMachine[], file: string, seconds: number): Promise<object> {
  const [kept, lost] = [machines.slice(0, -LOST), machines.slice(-LOST)];
  const holder = [process.execPath, 'scripts/bench/hold-locks.ts', file, RUN, String(seconds)];
  let [hasEnded, isCut, cutAt, leastSecondsLeft] = [false, false, Infinity, Infinity];
  const look = async (): Promise<true | undefined> => {
    const now = Date.now() / 1000;
    const ends = kept.map(lockEnd);
    leastSecondsLeft = Math.min(leastSecondsLeft, ...ends.map((end) => Math.floor((end || Infinity) - now)));
    if (!ends.includes(undefined)) cutAt = Math.min(cutAt, now + seconds / 10);
    if (!isCut && now >= cutAt) {
      isCut = true;
      await runProgram('ip', ['-batch', '-'], { stdin: lost.map(({ name }) => `link set ${name} down\n`).join('') });
    }
    return hasEnded || undefined;
  };
  const [{ load, stdout }] = await Promise.all([
    measureLoad(holder).finally(() => (hasEnded = true)),
    pollUntil(look, { what: 'the run to end', deadlineMs: (seconds + 900) * 1000, everyMs: 1000 }),
  ]);
  const { isLost, ran, ...times } = JSON.parse(stdout) as { readonly isLost: boolean; readonly ran: number };
  const figures = { machines: machines.length, lost: LOST, heldSeconds: seconds, leastSecondsLeft, ...times, ...load };
  const faults = [
    ...(isLost ? ['the run lost its lock'] : []),
    ...(leastSecondsLeft <= 0 ? ['a lock expired'] : []),
    ...(ran === kept.length ? [] : [`${ran} machines ran a script`]),
    ...kept.filter((machine) => lockEnd(machine) !== 0).map(({ name }) => `${name} was not released`),
  ];
  if (faults.length > 0) throw new Error(`${faults.join(', ')}: ${JSON.stringify(figures)}`);
  return figures;
}
