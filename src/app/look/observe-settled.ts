import { AppError } from '../../errors/app-error.ts';
import type { LockFact } from '../../facts/host-facts.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { HostId } from '../../plan/plan.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Purpose } from '../consents/consents.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { collectRuns, runningScripts, type RunningScript } from '../locks/collect-runs.ts';
import { isOursAndDead, lockedBy } from '../locks/lock-owner.ts';
import { endRunOnHosts } from '../locks/end-run.ts';
import { HEAD_START_MS } from './look-at-fleet.ts';
import { observeFleet } from './observe-fleet.ts';

/**
 * Maximum number of waits for scripts. An earlier run left at most one on each machine, and nothing starts new ones.
 */
const MOST_LOOKS = 5;

export interface SettleContext {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
  readonly purpose: Purpose;
}

/** A look that may ask `controlPlanes` about the cluster. */
export interface SettledLook extends SettleContext {
  readonly controlPlanes: readonly HostId[];
}

/**
 * Looks at every machine until no running script can change what was seen. Throws `locked` at once if another run is
 * active. For a preview, running scripts of an earlier run also cause `locked`.
 */
export async function observeSettled(
  probes: readonly ProbeRequest[],
  context: SettledLook,
  looksLeft = MOST_LOOKS,
): Promise<Snapshot> {
  const { fleet, controlPlanes, signal, onProgress, purpose } = context;
  const isPreview = purpose.kind === 'preview';
  const snapshot = await observeFleet(fleet, probes, {
    controlPlanes,
    signal,
    onProgress,
    headStartMs: isPreview ? HEAD_START_MS : undefined,
  });
  const running = runningScripts(snapshot);
  // A plan that is only shown may be made during another run while none of its scripts is running.
  // A plan that will run would be stale.
  const isConcerned = (hostId: HostId): boolean => !isPreview || running.some((script) => script.hostId === hostId);
  const [held] = heldByLiveRuns(snapshot).filter(([hostId]) => isConcerned(hostId));
  if (held !== undefined && purpose.kind === 'run' && purpose.endRun !== undefined) {
    await overtake(purpose.endRun, snapshot, context);
    return observeSettled(probes, { ...context, purpose: { ...purpose, endRun: undefined } }, looksLeft);
  }
  if (held !== undefined) throw lockedBy(held[0], held[1], { takes: !isPreview });
  if (running.length === 0) return snapshot;
  if (isPreview) {
    throw new AppError('locked', 'scripts of an earlier run are still running on the machines', {
      details: running.map(({ hostId, run }) => `${hostId}: ${run.stepId}`),
      hint: 'wait, or run kubewright apply, which waits for them and continues',
      retry: 'safe',
    });
  }
  if (looksLeft === 0) throw neverSettled(running);
  await collectRuns(running, fleet, context);
  return observeSettled(probes, context, looksLeft - 1);
}

/** Ends the wait for a machine that keeps reporting scripts. Otherwise it would delay all others forever. */
function neverSettled(running: readonly RunningScript[]): AppError {
  const names = [...new Set(running.map(({ hostId }) => hostId))].join(', ');
  return new AppError('locked', `${names} still reports running scripts of an earlier run, although they have ended`, {
    details: running.map(({ hostId, run }) => `${hostId}: ${run.stepId}`),
    hint: `restart ${names}. If it still reports them, do not trust it, and remove it from the cluster file`,
  });
}

/** Locks of other runs that are still active. */
export function heldByLiveRuns(snapshot: Snapshot): readonly (readonly [HostId, LockFact])[] {
  return knownHosts(snapshot).flatMap(([hostId, { lock }]) =>
    lock !== undefined && lock.isHeld && !isOursAndDead(lock.owner) ? [[hostId, lock] as const] : [],
  );
}

/** Takes the locks of the run with this ID. Throws `locked` if another run holds a machine. */
async function overtake(endRun: string, snapshot: Snapshot, context: SettleContext): Promise<void> {
  const held = heldByLiveRuns(snapshot);
  const other = held.find(([, { runId }]) => runId !== endRun);
  if (other !== undefined) throw lockedBy(other[0], other[1], { takes: true });
  for (const [hostId, { owner, runId }] of held)
    context.onProgress(`${hostId}: taking over the lock of run ${runId} by ${owner}`);
  await endRunOnHosts(held, context.fleet, context.signal);
}
