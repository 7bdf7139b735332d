import { checkCutOff } from '../../../app/consents/cut-off-consent.ts';
import type { ApiClients } from '../../../facts/api-clients.ts';
import { caRotationLook, planCaRotation } from '../plan/plan-ca-rotation.ts';
import { copiedLogins, copyProbes, type CopiedLogin } from '../../../app/inspect/copied-logins.ts';
import { allowedIn } from '../../../app/consents/consents.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import type { RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import {
  lookAtWholeCluster,
  refuseEndlessWaits,
  refuseObstacle,
  wholeClusterPlan,
} from '../../../app/plans/whole-cluster-plan.ts';
import { companyCaSecrets, companyChain } from '../../../app/files/company-ca-key.ts';

export interface CaRotationContext extends SettleContext {
  /** Ends when every node trusts the new CAs too. */
  readonly onlyPrepares: boolean;
}

export interface PlannedCaRotation extends RunnablePlan {
  /** Pods that may use the API, and that kubewright cannot restart. */
  readonly unmanaged: ApiClients['others'];
  /** Workers that are down, and that the rotation leaves out. */
  readonly without: readonly string[];
  /** New kubeconfigs already work with the new CAs. */
  readonly isPrepared: boolean;
  readonly needsApply: boolean;
  /** Copies of the administrator's certificate on the machines. */
  readonly copies: readonly CopiedLogin[];
}

/**
 * Looks at all nodes and plans new CAs. Changes nothing. Throws `host-unreachable` if a node is unreachable, because it
 * would no longer trust the cluster. Throws `refused` if the cluster is not complete,
 * or if its CAs are not those of kubeadm.
 */
export async function planClusterCaRotation(
  loaded: LoadedCluster,
  context: CaRotationContext,
): Promise<PlannedCaRotation> {
  const { cluster, desired } = loaded;
  if (cluster.wide.companyCa !== undefined) companyChain(cluster);
  const seen = await lookAtWholeCluster(cluster, [...caRotationLook, ...copyProbes(cluster)], context, {
    deed: 'replace the CAs',
    needed: 'the new CA',
  });
  const { snapshot, without, clients } = seen;
  const answer = planCaRotation({
    cluster,
    desired,
    snapshot,
    without,
    allowed: allowedIn(context.purpose),
    apiClients: clients.workloads,
    onlyPrepares: context.onlyPrepares,
  });
  if ('obstacle' in answer) return refuseObstacle(answer.obstacle);
  refuseEndlessWaits(seen, answer);
  const workers = context.onlyPrepares ? [] : seen.ofOthers.map(({ name }) => name);
  const reasons = ['they keep the old CA, so kubewright drains them first. Afterwards, replace them with new workers'];
  checkCutOff({ workers, reasons, advice: 'to continue' }, context);
  if (answer.isBegun) context.onProgress('an earlier run started to replace the CAs. This run continues');
  const needsKey = answer.plan.steps.some(({ actions }) =>
    actions.some(({ action }) => action.kind === 'new-cas' && action.given !== undefined),
  );
  const readSecrets = (): RunnablePlan['given'] =>
    needsKey ? companyCaSecrets(cluster, { withIssuers: true, onProgress: context.onProgress }) : undefined;
  return {
    ...(await wholeClusterPlan(loaded, seen, answer.plan, context, readSecrets)),
    needsApply: answer.needsApply,
    isPrepared: answer.isPrepared,
    without,
    unmanaged: clients.others,
    copies: copiedLogins(cluster, snapshot),
  };
}
