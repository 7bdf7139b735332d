import { AppError } from '../../errors/app-error.ts';
import type { RunFact } from '../../facts/host-facts.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { HostId } from '../../plan/plan.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Fleet } from '../fleet/fleet.ts';

/** A script of an earlier run that is still running on its host. */
export interface RunningScript {
  readonly hostId: HostId;
  readonly run: RunFact;
}

export function runningScripts(snapshot: Pick<Snapshot, 'hosts'>): readonly RunningScript[] {
  return knownHosts(snapshot).flatMap(([hostId, { runs }]) =>
    runs.filter(({ state }) => state === 'running').map((run) => ({ hostId, run })),
  );
}

/**
 * Waits for scripts of a run that was killed or interrupted. kubewright does not repeat their work, and plans after
 * they have ended.
 */
export async function collectRuns(
  scripts: readonly RunningScript[],
  fleet: Fleet,
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: OnProgress },
): Promise<void> {
  await Promise.all(
    scripts.map(async ({ hostId, run }) => {
      onProgress(`waiting for ${run.stepId} of an earlier run, which is still running on ${hostId}`);
      onProgress(`${run.stepId} on ${hostId} has ended: ${await endOf(fleet, hostId, run, signal)}`);
    }),
  );
}

/** Describes how a script ended. Its failure is not an error of this run, because the machine is observed again. */
async function endOf(fleet: Fleet, hostId: HostId, run: RunFact, signal: AbortSignal): Promise<string> {
  try {
    for await (const event of fleet.get(hostId)?.follow(run, signal) ?? []) {
      if (event.type === 'exited') return event.exitCode === 0 ? 'it succeeded' : `exit code ${event.exitCode}`;
    }
    return 'without a result';
  } catch (error) {
    if (signal.aborted || !(error instanceof AppError) || ['host-unreachable', 'sudo-refused'].includes(error.code))
      throw error;
    return error.message;
  }
}
