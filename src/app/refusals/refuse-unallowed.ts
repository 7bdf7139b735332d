import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import { checkMemberConsents } from '../consents/member-consents.ts';
import { checkRemovalConsents } from '../consents/removal-consents.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { JudgedPlan } from '../workloads/judge-workloads.ts';
import { judgeDependents, dependentConsents } from '../workloads/judge-dependents.ts';
import type { DependentJson } from '../../contract/plan.ts';
import { judgeEffects, type PlanSetting } from './judge-effects.ts';

/** Rejects what the user has not allowed, and what pods prevent. */
export async function refuseUnallowed(
  answer: DeployAnswer,
  given: PlanSetting & { readonly cluster: Cluster },
  context: SettleContext,
): Promise<JudgedPlan & { readonly dependents: readonly DependentJson[] }> {
  const { purpose, onProgress } = context;
  checkRemovalConsents(answer.removals, context);
  checkMemberConsents(answer.unstarted, context);
  for (const line of answer.risks) onProgress(line);
  const setting = { ...given, removals: answer.removals, appliesFile: true } as const;
  const judged = await judgeEffects(answer.plan, setting, context);
  const dependents = await judgeDependents(setting, context);
  return {
    ...judged,
    dependents,
    consents: purpose.kind === 'run' ? [] : [...judged.consents, ...dependentConsents(dependents)],
  };
}
