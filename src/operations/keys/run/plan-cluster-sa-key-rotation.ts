import { checkCutOff } from '../../../app/consents/cut-off-consent.ts';
import type { ApiClients } from '../../../facts/api-clients.ts';
import type { Question } from '../../../facts/question.ts';
import { TOKEN_SECRETS_SCRIPT, parseTokenSecrets, type TokenSecret } from '../facts/token-secrets.ts';
import { planSaKeyRotation, saKeyRotationLook, type SaKeyGoal } from '../plan/plan-sa-key-rotation.ts';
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

const TOKEN_SECRETS: Question<readonly TokenSecret[]> = {
  id: 'token-secrets',
  script: TOKEN_SECRETS_SCRIPT,
  parse: parseTokenSecrets,
  timeoutMs: 120_000,
};

export interface SaKeyRotationContext extends SettleContext {
  /** The round after which the run ends. */
  readonly until: SaKeyGoal;
}

export interface PlannedSaKeyRotation extends RunnablePlan {
  /** Pods that may never read a new token, and that kubewright cannot restart. */
  readonly unmanaged: ApiClients['others'];
  /** Workers that are down, and that the rotation leaves out. */
  readonly without: readonly string[];
  /** Their tokens change. Copies of the old ones stop working. */
  readonly secrets: readonly TokenSecret[];
}

/**
 * Looks at all nodes and plans a new key for service account tokens. Changes nothing. Throws `host-unreachable` if a
 * node is unreachable, because its pods would keep old tokens.
 * Throws `refused` if the cluster is not complete, or if it does not use the files of kubeadm.
 */
export async function planClusterSaKeyRotation(
  loaded: LoadedCluster,
  context: SaKeyRotationContext,
): Promise<PlannedSaKeyRotation> {
  const { cluster, desired } = loaded;
  const seen = await lookAtWholeCluster(cluster, saKeyRotationLook, context, {
    deed: 'replace the key for service account tokens',
    needed: 'new tokens for its pods',
  });
  const { snapshot, without, clients, ask } = seen;
  const answer = planSaKeyRotation({
    cluster,
    desired,
    snapshot,
    without,
    allowed: allowedIn(context.purpose),
    apiClients: clients.workloads,
    until: context.until,
  });
  if ('obstacle' in answer) return refuseObstacle(answer.obstacle);
  refuseEndlessWaits(seen, answer);
  const { plan, isBegun, restartsClients } = answer;
  const workers = context.until === 'new' ? seen.ofOthers.flatMap(({ name, isSilent }) => (isSilent ? [] : name)) : [];
  const reasons = ['their pods lose the API until their kubelets renew the tokens, which can take an hour'];
  const advice = 'to avoid that, run the command with --keep-old, and wait an hour. Then, or to continue now';
  checkCutOff({ workers, reasons, advice }, context);
  if (isBegun) context.onProgress('an earlier run started to replace the key. This run continues');
  return {
    ...(await wholeClusterPlan(loaded, seen, plan, context)),
    without,
    unmanaged: restartsClients ? clients.others : [],
    secrets: await ask(TOKEN_SECRETS),
  };
}
