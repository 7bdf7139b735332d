import type { Snapshot } from '../../facts/snapshot.ts';
import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import { checkMemberConsents } from '../consents/member-consents.ts';
import { checkRemovalConsents } from '../consents/removal-consents.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import type { Cluster } from '../../model/cluster.ts';
import { judgeWorkloads, type JudgedPlan } from '../workloads/judge-workloads.ts';
import { judgeDependents, dependentConsents } from '../workloads/judge-dependents.ts';
import type { DependentJson } from '../../contract/plan.ts';

/** Rejects what the user has not allowed, and what pods prevent. */
export async function refuseUnallowed(
  answer: DeployAnswer,
  cluster: Cluster,
  snapshot: Snapshot,
  context: SettleContext,
): Promise<JudgedPlan & { readonly dependents: readonly DependentJson[] }> {
  const { purpose, onProgress } = context;
  checkRemovalConsents(answer.removals, context);
  checkMemberConsents(answer.unstarted, context);
  for (const line of answer.risks) onProgress(line);
  const judged = await judgeWorkloads(answer.plan, { cluster, snapshot, removals: answer.removals }, context);
  const dependents = await judgeDependents({ cluster, snapshot, removals: answer.removals }, context);
  return {
    ...judged,
    dependents,
    consents: purpose.kind === 'run' ? [] : [...judged.consents, ...dependentConsents(dependents)],
  };
}
