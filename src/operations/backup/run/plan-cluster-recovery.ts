import { AppError } from '../../../errors/app-error.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { scaled } from '../../../hosts/timeout-factor.ts';
import { toHostId } from '../../../plan/plan.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { keysToRotate } from '../../../model/keys-left.ts';
import { advising, type Advice } from '../../../errors/advice.ts';
import { damageProbes } from '../../../rules/damage/suspects.ts';
import { diagnoseDamage } from '../../../app/damage/diagnose-damage.ts';
import { NO_DAMAGE, damagedMembers, type DamagedMembers } from '../plan/damaged-members.ts';
import type { RecoveryObstacle } from '../plan/judge-members.ts';
import { planRecovery, recoveryProbes, type Survival } from '../plan/plan-recovery.ts';
import { isJustFailing, memberLines, newerThan } from '../plan/seen-from-nodes.ts';
import { quote } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { pollUntil, type PollClock } from '../../../util/poll.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { observeSettled, type SettleContext, type SettledLook } from '../../../app/look/observe-settled.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';
import { OF_CURE } from '../../../app/consents/harms.ts';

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
  context.onProgress(`inspecting ${count(context.fleet.size, 'machine')}`);
  const { snapshot, damaged } = await lookUntilSettled(cluster, { ...context, controlPlanes });
  refuseDisputed(cluster.nodes, snapshot);
  const fault = damaged.blocking ?? damaged.undecided;
  if (fault !== undefined) throw refusal(fault.title, fault.fix, fault.evidence, path);
  const answer = planRecovery({ cluster, desired, snapshot, dead, unusable: new Set(damaged.unusable.keys()) });
  const unreachable = controlPlanes.filter((hostId) => snapshot.hosts[hostId]?.state !== 'known');
  const members = controlPlanes.flatMap((name) => damaged.unusable.get(name) ?? memberLines([name], snapshot));
  if ('obstacle' in answer) {
    const { why, survivor, stopped = [] } = answer.obstacle;
    const newer = survivor === undefined ? [] : newerThan(survivor, unreachable, snapshot);
    const details = [...newer, ...stopped, ...(snapshot.cluster.state === 'known' ? [] : members)];
    throw refusal(why, adviceOf(answer.obstacle, damaged, path), details, path);
  }
  const { plan, refused, survival } = answer;
  if (survival !== undefined)
    for (const line of [
      ...newerThan(survival.survivor.name, unreachable, snapshot),
      ...members,
      ...missedLines(cluster, snapshot),
      ...rejoinLines(survival),
      ...keyLines(survival, snapshot),
    ])
      context.onProgress(line);
  checkWellFormed(plan);
  const runnable = runnableFor(cluster, snapshot);
  // Nobody else can answer for the cluster while it is recovered.
  const answering = survival === undefined ? runnable.controlPlanes : [toHostId(survival.survivor.name)];
  return {
    ...runnable,
    intends: OF_CURE,
    controlPlanes: answering,
    plan,
    json: toJson(cluster.wide.name, plan),
    refused,
    snapshot,
    artifacts: new Map(),
    survival,
  };
}

const refusal = (why: string, advice: Advice, details: readonly string[], path: string): AppError =>
  new AppError('refused', why, { changed: 'nothing', ...advising(advice, ` -f ${quote(path)}`), details });

/** Only a person can say that a machine is dead. */
function adviceOf({ hint, dead, needsRestore }: RecoveryObstacle, { restore }: DamagedMembers, path: string): Advice {
  if (needsRestore === true && restore !== undefined) return restore;
  if (dead === undefined) return { text: hint };
  return { text: `${hint}: kubewright recover -f ${quote(path)}${dead.map((name) => ` --dead ${name}`).join('')}` };
}

function rejoinLines({ others }: Survival): readonly string[] {
  const loss = 'with new Node objects. Labels, taints and cordons that are not in the cluster file are lost';
  return others.length === 0 ? [] : [`the next kubewright apply joins ${nameRanges(others)} again, ${loss}`];
}

/** A lost machine that answers was installed again. */
function keyLines({ lost }: Survival, { hosts }: Snapshot): readonly string[] {
  return lost
    .filter((name) => hosts[toHostId(name)]?.state !== 'known')
    .map((name) => keysToRotate(name, 'control-plane'));
}

/** Workers that keep their list of control planes. */
function missedLines({ nodes }: Cluster, { hosts }: Snapshot): readonly string[] {
  const missed = nodes
    .filter(({ name, role }) => role === 'worker' && hosts[toHostId(name)]?.state !== 'known')
    .map(({ name }) => name);
  return missed.length === 0
    ? []
    : [`${nameRanges(missed)} cannot be reached. The next kubewright apply updates the API proxy there`];
}

interface Look {
  readonly snapshot: Snapshot;
  readonly damaged: DamagedMembers;
}

async function look(cluster: Cluster, context: RecoveryContext & SettledLook): Promise<Look> {
  const { fleet, signal, dead } = context;
  const snapshot = await observeSettled([...recoveryProbes, ...damageProbes], context);
  if (snapshot.cluster.state === 'known') return { snapshot, damaged: NO_DAMAGE };
  const diagnosis = await diagnoseDamage({ snapshot }, { cluster, fleet, signal });
  return { snapshot, damaged: damagedMembers(diagnosis, new Set(dead)) };
}

/** Undefined if another look would show the same. */
function whyUnsettled({ snapshot, damaged: { blocking, undecided, unusable } }: Look): string | undefined {
  if (blocking !== undefined) return undefined;
  if (isJustFailing(snapshot, new Set(unusable.keys()))) return 'a part of the cluster still worked a moment ago';
  return undecided?.title;
}

async function lookUntilSettled(cluster: Cluster, { clock, ...context }: RecoveryContext & SettledLook): Promise<Look> {
  let last = await look(cluster, context);
  const why = whyUnsettled(last);
  if (why === undefined) return last;
  context.onProgress(`${why}. Looking again until that is certain`);
  const again = async (): Promise<true | undefined> => {
    last = await look(cluster, context);
    return whyUnsettled(last) === undefined || undefined;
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
  return last;
}
