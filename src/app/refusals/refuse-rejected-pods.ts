import { kindOf } from '../../actions/kinds.ts';
import { AppError } from '../../errors/app-error.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { linesOf } from '../../facts/observe/sections.ts';
import type { Host } from '../../hosts/host.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { OWN_API_SERVER, kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { rejectionRemedy } from './rejection-remedy.ts';
import { parseReturningPods, returningWorkloads, templatesScript, type TriedPod } from './returning-pods.ts';

const TIMEOUT_MS = 30_000;
const NAMESPACE = 'kube-system';

const ANY_POD: TriedPod = {
  namespace: NAMESPACE,
  manifest: {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'kubewright-asks', namespace: NAMESPACE },
    spec: { automountServiceAccountToken: false, containers: [{ name: 'pause', image: 'registry.k8s.io/pause' }] },
  },
};

/** Words in the answers of webhooks, quotas, LimitRanges and policies. Other errors say nothing about pods. */
const IS_REJECTION = /webhook|forbidden|denied|exceeded quota|" is invalid/i;
/**
 * These reject only this request, or the plan may repair them. The account `default` is missing until the controller
 * manager of a new cluster works, and controllers do not create pods with the rights of admin.conf.
 */
const IS_ABOUT_THE_QUESTION = /does not support dry run|error looking up service account|cannot create resource "pods"/;

type Ask = (script: string) => Promise<string>;

interface Rejection extends TriedPod {
  readonly why: string;
}

/**
 * Throws `refused`, with the reason, if the cluster rejects new pods and the plan needs some. For example, a webhook
 * without a service blocks every replacement pod, and a LimitRange blocks those with large requests.
 * Asks the API server with dry runs, which create nothing. `host` is a control plane.
 */
export async function refuseRejectedPods(
  plan: Pick<DeployPlan, 'steps'>,
  host: Host,
  signal: AbortSignal,
): Promise<void> {
  if (!plan.steps.some(({ actions }) => actions.some(({ action }) => kindOf(action).startsPods()))) return;
  const ask: Ask = (script) => host.read(script, { signal, timeoutMs: TIMEOUT_MS });
  const [ofAny, ofReturning] = await Promise.all([tryPod(ANY_POD, ask), tryWorkloads(returningWorkloads(plan), ask)]);
  const rejections = ofReturning.length > 0 ? ofReturning : ofAny;
  if (rejections.length === 0) return;
  const remedies = new Set(rejections.map(({ why, namespace }) => rejectionRemedy(why, namespace)));
  throw new AppError('refused', `the cluster rejects new pods, which this plan needs; nothing was changed`, {
    details: rejections.map(({ workload, why }) => (workload === undefined ? why : `${workload}: ${why}`)),
    hint: `${[...remedies].join(', and ')}. Then run the command again`,
  });
}

async function tryWorkloads(workloads: readonly string[], ask: Ask): Promise<readonly Rejection[]> {
  if (workloads.length === 0) return [];
  const pods = parseReturningPods(await ask(templatesScript(workloads)), workloads);
  const rejections = await Promise.all(pods.map((pod) => tryPod(pod, ask)));
  return rejections.flat();
}

/** Returns nothing if the API server accepts the pod, or does not judge it. */
async function tryPod(pod: TriedPod, ask: Ask): Promise<readonly Rejection[]> {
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
  const manifest = quote(JSON.stringify(pod.manifest));
  const lines = linesOf(await ask(`${OWN_API_SERVER}\nprintf '%s' ${manifest} | ${create} 2>&1 || :`));
  if (lines.at(-1)?.startsWith('pod/') === true) return [];
  // A rejection may have several lines. Warnings and kubectl's own log come before it.
  const why = lines.filter((line) => !/^(?:Warning: |[EWI]\d{4} )/.test(line)).join(' ');
  return IS_REJECTION.test(why) && !IS_ABOUT_THE_QUESTION.test(why) ? [{ ...pod, why: plainLine(why) }] : [];
}
