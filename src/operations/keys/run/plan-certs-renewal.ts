import { AppError } from '../../../errors/app-error.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { Cluster } from '../../../model/cluster.ts';
import type { OnProgress } from '../../../util/progress.ts';
import { planRenewal, renewalProbes } from '../plan/plan-renewal.ts';
import { count } from '../../../util/count.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { copiedLogins, copyProbes, type CopiedLogin } from '../../../app/inspect/copied-logins.ts';
import { observeSettled, type SettleContext } from '../../../app/look/observe-settled.ts';
import { doubtLines, refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';
import { unseenLines } from '../../../app/look/unseen-fact.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { nameRanges } from '../../../util/name-ranges.ts';

export interface PlannedRenewal extends RunnablePlan {
  /** Copies of the administrator's certificate, which the renewal does not reach. */
  readonly copies: readonly CopiedLogin[];
}

/**
 * Looks at all nodes and plans new certificates. Changes nothing. Needs no API server if certificates have expired.
 * Throws `refused` if the certificates cannot be renewed, or if another cause keeps the API from answering.
 */
export async function planCertsRenewal(
  { cluster, desired }: LoadedCluster,
  context: SettleContext,
): Promise<PlannedRenewal> {
  const { fleet, onProgress } = context;
  onProgress(`inspecting ${count(fleet.size, 'machine')}`);
  const snapshot = await observeSettled([...renewalProbes, ...copyProbes(cluster)], {
    ...context,
    controlPlanes: controlPlaneIds(cluster.nodes),
  });
  refuseDisputed(cluster.nodes, snapshot);
  sayWhatIsUnknown(cluster, snapshot, onProgress);
  const held = cluster.nodes.filter(({ isHeld }) => isHeld).map(({ name }) => name);
  if (held.length > 0) onProgress(`skipping ${nameRanges(held)} on hold`);
  const answer = planRenewal({ cluster, desired, snapshot });
  if ('obstacle' in answer)
    throw new AppError('refused', answer.obstacle.why, { changed: 'nothing', hint: answer.obstacle.hint });
  const { plan, refused } = answer;
  checkWellFormed(plan);
  return {
    ...runnableFor(cluster, snapshot),
    // It restarts only kubelets whose certificates have expired. Their nodes do not work without that.
    intends: ['pod-loss', 'failing-starts'],
    fleet,
    plan,
    json: toJson(cluster.wide.name, plan),
    refused,
    snapshot,
    artifacts: new Map(),
    copies: copiedLogins(cluster, snapshot),
  };
}

function sayWhatIsUnknown({ nodes }: Cluster, snapshot: Snapshot, onProgress: OnProgress): void {
  const unseen = Object.values(snapshot.hosts).flatMap((fact) => (fact.state === 'known' ? [] : [fact]));
  for (const line of [...doubtLines(nodes, snapshot), ...unseenLines(unseen)]) onProgress(line);
  if (snapshot.cluster.state !== 'known')
    onProgress('no API server answers. kubewright uses only the files on the machines');
}
