import { randomUUID } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import type { LockFact } from '../../facts/host-facts.ts';
import type { HostId } from '../../plan/plan.ts';
import { lockedBy, ownerOfThisProcess } from './lock-owner.ts';
import type { Fleet } from '../fleet/fleet.ts';

/** Long enough to release the lock at once. */
const TTL_MS = 10_000;

/**
 * Takes the locks of another run and releases them. The machines then reject the scripts of that run, because their
 * number is lower. The run stops when it next renews its locks. A script that is already running continues to its end.
 * Throws `locked` if yet another run holds a machine by then. The locks taken here are released in that case too.
 */
export async function endRunOnHosts(
  held: readonly (readonly [HostId, LockFact])[],
  fleet: Fleet,
  signal: AbortSignal,
): Promise<void> {
  const ended = await Promise.allSettled(held.map(([hostId, lock]) => endRun(hostId, lock, fleet, signal)));
  for (const one of ended) if (one.status === 'rejected') throw one.reason;
}

async function endRun(hostId: HostId, lock: LockFact, fleet: Fleet, signal: AbortSignal): Promise<void> {
  const host = fleet.get(hostId);
  if (host === undefined) throw new AppError('internal', `${hostId} is not in the fleet`);
  await host.stayConnected?.(signal);
  const now = Date.now();
  const fence = { runId: randomUUID(), token: lock.token + 1 };
  const holder = {
    ...fence,
    owner: ownerOfThisProcess(),
    since: new Date(now).toISOString(),
    expires: new Date(now + TTL_MS).toISOString(),
  };
  const answer = await host.lock(holder, signal, lock.runId);
  if (!answer.taken) throw lockedBy(hostId, answer.holder, { takes: true });
  await host.unlock(fence, signal);
}
