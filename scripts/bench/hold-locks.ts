// Locks all machines of a cluster file as a run does, holds the locks, runs a script on each machine that answers, and
// releases them. Prints what it saw as JSON. Arguments: the cluster file, the name of the run, and the seconds.
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { openFleet } from '../../src/app/fleet/open-fleet.ts';
import { lockFleet } from '../../src/app/locks/fleet-lock.ts';
import { ownerOfThisProcess } from '../../src/app/locks/lock-owner.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { round1 } from './run-timed.ts';

const [file, runId = '', seconds] = process.argv.slice(2);
const { signal } = new AbortController();
const open = openFleet((await readClusterFile(file)).cluster, { signal });
const { fleet } = open;

async function timed<T>(work: PromiseLike<T>): Promise<readonly [T, number]> {
  const began = performance.now();
  return [await work, round1((performance.now() - began) / 1000)];
}

// A killed run has left a lock on the first machine, so the others must keep theirs meanwhile.
const [firstId, first] = [...fleet][0] ?? [];
const [since, expires] = [new Date().toISOString(), new Date(Date.now() + 30_000).toISOString()];
const owner = ownerOfThisProcess().replace(/\d+$/, String(2 ** 22));
await first?.lock({ runId: 'killed', token: 1, owner, since, expires }, signal);
const seen = new Map(firstId === undefined ? [] : [[firstId, 1]]);

const [lock, takeSeconds] = await timed(lockFleet({ fleet, hostIds: [...fleet.keys()], runId, seen }, signal));
const holdMs = Number(seconds) * 1000;
const end = performance.now() + holdMs;
const isOver = async (): Promise<true | undefined> => lock.lost.aborted || performance.now() >= end || undefined;
await pollUntil(isOver, { what: 'the time to pass', deadlineMs: 2 * holdMs, everyMs: 1000 });
const scripts = await Promise.allSettled(
  [...fleet].map(async ([hostId, host]) => {
    const step = { fence: lock.fenceOf(hostId), stepId: 'bench', script: 'true', inputs: new Map() };
    for await (const event of host.run({ ...step, mode: 'attached', deadlineMs: 30_000 }, AbortSignal.timeout(60_000)))
      if (event.type === 'exited' && event.exitCode === 0) return;
    throw new Error('the script failed');
  }),
);
const ran = scripts.filter(({ status }) => status === 'fulfilled').length;
const [, releaseSeconds] = await timed(lock[Symbol.asyncDispose]());
await open[Symbol.asyncDispose]();
console.log(JSON.stringify({ isLost: lock.lost.aborted, ran, takeSeconds, releaseSeconds }));
