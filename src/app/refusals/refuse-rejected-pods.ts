import { kindOf } from '../../actions/kinds.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Host } from '../../hosts/host.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { OWN_API_SERVER, kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';

const TIMEOUT_MS = 30_000;
const NAMESPACE = 'kube-system';

const POD = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'kubewright-asks', namespace: NAMESPACE },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'pause', image: 'registry.k8s.io/pause' }] },
};

/** Words in the answers of webhooks, quotas and policies. Other errors say nothing about pods. */
const IS_REJECTION = /webhook|forbidden|denied|exceeded quota/i;
/**
 * These reject only this request. The account `default` is missing until the controller manager of a new cluster works,
 * and add-ons have their own.
 */
const IS_ABOUT_THE_QUESTION = /does not support dry run|error looking up service account/;

/**
 * Throws `refused`, with the reason, if the cluster rejects new pods and the plan needs some. For example, a webhook
 * without a service blocks every replacement pod. Asks the API server with a dry run, which creates nothing.
 * `host` is a control plane.
 */
export async function refuseRejectedPods(
  { steps }: Pick<DeployPlan, 'steps'>,
  host: Host,
  signal: AbortSignal,
): Promise<void> {
  if (!steps.some(({ actions }) => actions.some(({ action }) => kindOf(action).startsPods()))) return;
  const create = kubectl(
    timeFlag('--request-timeout', 20),
    'create',
    '--dry-run=server',
    '--validate=false',
    '--output',
    'name',
    '--filename',
    '-',
  );
  const answer = await host.read(`${OWN_API_SERVER}\nprintf '%s' ${quote(JSON.stringify(POD))} | ${create} 2>&1 || :`, {
    signal,
    timeoutMs: TIMEOUT_MS,
  });
  const why = answer.trim().split('\n').at(-1) ?? '';
  if (!IS_REJECTION.test(why) || IS_ABOUT_THE_QUESTION.test(why)) return;
  throw new AppError('refused', `the cluster rejects new pods, which this plan needs; nothing was changed`, {
    details: [why],
    hint:
      'repair the service of the webhook, or delete its configuration ' +
      '(kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations). Then run the command again',
  });
}
