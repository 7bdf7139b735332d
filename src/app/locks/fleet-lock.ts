import { setMaxListeners } from 'node:events';
import { AppError } from '../../errors/app-error.ts';
import type { RunFence, Lock } from '../../engine/ports.ts';
import type { Host, LockAnswer, LockHolder } from '../../hosts/host.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { HostId } from '../../plan/plan.ts';
import { isOursAndDead, lockedBy, ownerOfThisProcess } from './lock-owner.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { pollUntil, type PollClock } from '../../util/poll.ts';

const TTL_MS = 30_000;
const RENEW_EVERY_MS = 10_000;
/** Time to wait for the lock of a dead process of the same user: until it expires, and a little longer. */
const DEAD_HOLDER_DEADLINE_MS = TTL_MS + 10_000;

export interface LockRequest {
  readonly fleet: Fleet;
  readonly hostIds: readonly HostId[];
  readonly runId: string;
  /** Number of the last lock on each host when the plan was made. Hosts that reported none are not in it. */
  readonly seen: ReadonlyMap<HostId, number>;
  readonly clock?: PollClock;
  /** Called once if a run that has ended still holds a lock. That lock will expire. */
  readonly onWaiting?: (line: string) => void;
}

/** The locks of a run. */
export interface FleetLock extends Lock {
  /**
   * The fence that a script must show to this host.
   * A host that was not locked, because it was not seen, gets the highest number.
   */
  readonly fenceOf: (hostId: HostId) => RunFence;
}

/** Lock request to one host. */
interface Claim {
  readonly host: Host;
  /** Number of the host's last lock when the plan was made. */
  readonly seen: number;
  readonly holder: () => LockHolder;
  /** Called if a run that has ended still holds the lock. */
  readonly onHeld: () => void;
}

/** For each host, a promise that resolves when all its renewals have ended. */
type OpenRenewals = ReadonlyMap<Claim, Promise<unknown>>;

/**
 * Permits one run at a time per host. Takes the lock of every host, renews it, and releases it when disposed. Each host
 * gets its own last number plus one, so that no host can raise the number of another. Throws `locked` (exit code 8) if
 * another run holds a lock. Throws `refused` if another run has held one since the plan was made, because the plan is
 * then stale. Waits for the lock of a dead process of this user on this workstation,
 * because it is no longer renewed and expires.
 */
export async function lockFleet(
  { fleet, hostIds, runId, seen, clock, onWaiting }: LockRequest,
  signal: AbortSignal,
): Promise<FleetLock> {
  const since = new Date().toISOString();
  const tokens = new Map(
    [...fleet.keys()].flatMap((hostId) =>
      hostIds.includes(hostId) ? [[hostId, (seen.get(hostId) ?? 0) + 1] as const] : [],
    ),
  );
  const fence: RunFence = { runId, token: Math.max(1, ...tokens.values()) };
  const fenceOf = (hostId: HostId): RunFence => ({ runId, token: tokens.get(hostId) ?? fence.token });
  const holderOf = (hostId: HostId): LockHolder => ({
    ...fenceOf(hostId),
    owner: ownerOfThisProcess(),
    since,
    expires: new Date(Date.now() + TTL_MS).toISOString(),
  });
  let isTold = false;
  const onHeld = (): void => {
    if (!isTold) onWaiting?.(`waiting for the lock of a run that ended, up to ${TTL_MS / 1000} s`);
    isTold = true;
  };
  const claims = [...fleet].flatMap(([hostId, host]) =>
    hostIds.includes(hostId) ? [{ host, seen: seen.get(hostId) ?? 0, holder: () => holderOf(hostId), onHeld }] : [],
  );
  const lost = new AbortController();
  // Logins to many hosts take longer than a lock lasts. So they come first, and no renewal needs another.
  await Promise.all(claims.flatMap(({ host }) => host.stayConnected?.(signal) ?? []));
  // One host may take longer than the locks of the others last, such as one that a killed run still holds.
  const taken = new Set<Claim>();
  const renewals = renewEvery(taken, lost);
  await takeAll(claims, taken, clock, signal).catch(async (error: unknown) => {
    await release(claims, renewals.stop());
    throw error;
  });
  return {
    fence,
    fenceOf,
    lost: lost.signal,
    [Symbol.asyncDispose]: () => release(claims, renewals.stop()),
  };
}

/** Adds each lock to `taken`. If one host rejects its lock, throws when all other attempts have ended. */
async function takeAll(
  claims: readonly Claim[],
  taken: Set<Claim>,
  clock: PollClock | undefined,
  signal: AbortSignal,
): Promise<void> {
  const refused = new AbortController();
  const either = AbortSignal.any([signal, refused.signal]);
  // There is one listener for each machine.
  setMaxListeners(0, either);
  const attempts = claims.map((claim) => takeOne(claim, clock, either).then(() => taken.add(claim)));
  try {
    await Promise.all(attempts);
  } catch (error) {
    // The first failure ends all other attempts.
    refused.abort();
    await Promise.allSettled(attempts);
    throw error;
  }
}

/**
 * Releases the locks with these numbers. Locks on unreachable hosts expire.
 * It waits for a host's renewals, because one that arrives after the release would take the lock again.
 */
async function release(claims: readonly Claim[], renewals: OpenRenewals): Promise<void> {
  await Promise.allSettled(
    claims.map(async (claim) => {
      const deadline = AbortSignal.timeout(scaled(TTL_MS));
      await renewals.get(claim);
      await claim.host.unlock(claim.holder(), deadline);
    }),
  );
}

async function takeOne(
  { host, seen, holder, onHeld }: Claim,
  clock: PollClock | undefined,
  signal: AbortSignal,
): Promise<void> {
  await pollUntil(
    async () => {
      const answer = await host.lock(holder(), signal);
      const other = otherHolder(answer);
      if (other !== undefined) throw lockedBy(host.target.name, other, { takes: true });
      const last = answer.taken ? answer.before : answer.holder.token;
      if (last !== undefined && last > seen) throw stale(host, { seen, last });
      if (answer.taken) return true;
      onHeld();
      return undefined;
    },
    {
      deadlineMs: DEAD_HOLDER_DEADLINE_MS,
      signal,
      what: `the lock of an ended run on ${host.target.name} to expire`,
      ...(clock !== undefined && { clock }),
    },
  );
}

function otherHolder(answer: LockAnswer): LockHolder | undefined {
  return !answer.taken && answer.held && !isOursAndDead(answer.holder.owner) ? answer.holder : undefined;
}

function stale(host: Host, { seen, last }: { readonly seen: number; readonly last: number }): AppError {
  return new AppError(
    'refused',
    'another run has changed the machines since kubewright made this plan; this run changed nothing',
    {
      details: [
        `${host.target.name}: the last run was number ${seen} when kubewright made the plan, and is number ${last} now`,
      ],
      hint: 'run the command again to make a new plan',
      retry: 'safe',
    },
  );
}

function renewEvery(claims: ReadonlySet<Claim>, lost: AbortController): { readonly stop: () => OpenRenewals } {
  const open = new Map<Claim, Promise<unknown>>();
  const renew = async ({ host, holder }: Claim): Promise<void> => {
    if (!(await host.lock(holder(), AbortSignal.timeout(scaled(TTL_MS)))).taken) lost.abort();
  };
  const timer = setInterval(() => {
    for (const claim of claims)
      open.set(
        claim,
        Promise.allSettled([open.get(claim), renew(claim)]).then(() => undefined),
      );
  }, RENEW_EVERY_MS).unref();
  return {
    stop: () => {
      clearInterval(timer);
      return open;
    },
  };
}
