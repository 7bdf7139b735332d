import { AppError } from '../../../errors/app-error.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { scaled } from '../../../hosts/timeout-factor.ts';
import { toHostId } from '../../../plan/plan.ts';
import { planRecovery, recoveryProbes, type Survival } from '../plan/plan-recovery.ts';
import { isJustFailing, memberLines, newerThan } from '../plan/seen-from-nodes.ts';
import { quote } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { pollUntil, type PollClock } from '../../../util/poll.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { observeSettled, type SettleContext } from '../../../app/look/observe-settled.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';

export interface RecoveryContext extends SettleContext {
  /** Control planes that will not come back. */
  readonly dead: readonly string[];
  readonly clock?: PollClock;
}

export interface PlannedRecovery extends RunnablePlan {
  /** Undefined if etcd has a quorum. */
  readonly survival: Survival | undefined;
}

/** Time for a cluster that has just failed, or that has just been recovered, to show it everywhere. */
const SETTLE_MS = 90_000;
const LOOK_EVERY_MS = 3000;

/**
 * Looks at every machine and plans how etcd gets a quorum again after most of its members were lost. Changes nothing.
 * Throws `refused` if it is enough to start a machine, if the cluster still works,
 * or if there is no data to continue from.
 */
export async function planClusterRecovery(
  { cluster, desired, path }: LoadedCluster,
  context: RecoveryContext,
): Promise<PlannedRecovery> {
  const dead = new Set(context.dead);
  const controlPlanes = controlPlaneIds(cluster.nodes);
  context.onProgress(`looking at ${count(context.fleet.size, 'machine')}`);
  const snapshot = await lookUntilSettled({ ...context, controlPlanes });
  refuseDisputed(cluster.nodes, snapshot);
  const answer = planRecovery({ cluster, desired, snapshot, dead });
  const unreachable = controlPlanes.filter((hostId) => snapshot.hosts[hostId]?.state !== 'known');
  if ('obstacle' in answer) {
    const { why, survivor, dead: named, stopped = [] } = answer.obstacle;
    const hint =
      `${answer.obstacle.hint}` +
      (named === undefined
        ? ''
        : `: kubewright recover -f ${quote(path)}${named.map((name) => ` --dead ${name}`).join('')}`);
    const newer = survivor === undefined ? [] : newerThan(survivor, unreachable, snapshot);
    throw new AppError('refused', `${why}; nothing was changed`, {
      hint,
      details: [
        ...newer,
        ...stopped,
        ...(snapshot.cluster.state === 'known' ? [] : memberLines(controlPlanes, snapshot)),
      ],
    });
  }
  const { plan, refused, survival } = answer;
  if (survival !== undefined)
    for (const line of [
      ...newerThan(survival.survivor.name, unreachable, snapshot),
      ...memberLines(controlPlanes, snapshot),
      ...missedLines(cluster, snapshot),
    ])
      context.onProgress(line);
  checkWellFormed(plan);
  const runnable = runnableFor(cluster, snapshot);
  // Nobody else can answer for the cluster while it is recovered.
  const answering = survival === undefined ? runnable.controlPlanes : [toHostId(survival.survivor.name)];
  return {
    ...runnable,
    controlPlanes: answering,
    plan,
    json: toJson(cluster.wide.name, plan),
    refused,
    snapshot,
    artifacts: new Map(),
    survival,
  };
}

/** Workers that keep their list of control planes. */
function missedLines({ nodes }: LoadedCluster['cluster'], { hosts }: Snapshot): readonly string[] {
  const missed = nodes
    .filter(({ name, role }) => role === 'worker' && hosts[toHostId(name)]?.state !== 'known')
    .map(({ name }) => name);
  return missed.length === 0
    ? []
    : [`${nameRanges(missed)} cannot be reached. The next kubewright apply updates the API proxy there`];
}

async function lookUntilSettled({
  clock,
  ...context
}: RecoveryContext & { readonly controlPlanes: ReturnType<typeof controlPlaneIds> }): Promise<Snapshot> {
  let snapshot = await observeSettled(recoveryProbes, context);
  if (!isJustFailing(snapshot)) return snapshot;
  context.onProgress('a part of the cluster still worked a moment ago. Looking again until that is certain');
  const again = async (): Promise<true | undefined> => {
    snapshot = await observeSettled(recoveryProbes, context);
    return isJustFailing(snapshot) ? undefined : true;
  };
  const time = {
    deadlineMs: scaled(SETTLE_MS),
    everyMs: LOOK_EVERY_MS,
    signal: context.signal,
    ...(clock !== undefined && { clock }),
  };
  try {
    await pollUntil(again, { what: 'the cluster to work or to stop', ...time });
  } catch (error) {
    // The planner says what still works.
    if (!(error instanceof AppError) || error.code !== 'gate-closed') throw error;
  }
  return snapshot;
}
