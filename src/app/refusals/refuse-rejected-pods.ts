import { kindOf } from '../../actions/kinds.ts';
import { AppError } from '../../errors/app-error.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { fieldsOf, linesOf } from '../../facts/observe/sections.ts';
import type { Host } from '../../hosts/host.ts';
import { everyAppliedPart } from '../../parts/parts-of.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { fieldLines, kubectl, OWN_API_SERVER } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';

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

export function triedPodScript(manifest: object): string {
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
  return `${OWN_API_SERVER}\nprintf '%s' ${quote(JSON.stringify(manifest))} | ${create} 2>&1 || :`;
}

/** Returns nothing if the API server accepts the pod, or does not judge it. */
async function tryPod(pod: TriedPod, ask: Ask): Promise<readonly Rejection[]> {
  const lines = linesOf(await ask(triedPodScript(pod.manifest)));
  if (lines.at(-1)?.startsWith('pod/') === true) return [];
  // A rejection may have several lines. Warnings and kubectl's own log come before it.
  const why = lines.filter((line) => !/^(?:Warning: |[EWI]\d{4} )/.test(line)).join(' ');
  return IS_REJECTION.test(why) && !IS_ABOUT_THE_QUESTION.test(why) ? [{ ...pod, why: plainLine(why) }] : [];
}

/** A pod for a dry run. */
export interface TriedPod {
  /** `namespace/Kind/name`. Absent if the pod stands for any pod. */
  readonly workload?: string;
  readonly namespace: string;
  readonly manifest: object;
}

/**
 * The built-in workloads that must create pods from their present templates during this plan, as `namespace/Kind/name`.
 * The cluster may lack some of them. Others are left out, so that a plan can repair one workload after another.
 */
function returningWorkloads({ steps }: Pick<DeployPlan, 'steps'>): readonly string[] {
  const kinds = steps.flatMap(({ actions }) => actions.map(({ action }) => kindOf(action)));
  const needed = new Set(kinds.flatMap((kind) => kind.needsPodsOf()));
  const rewritten = new Set(kinds.flatMap((kind) => kind.rewritesPodsOf()));
  const builtIn = new Set([
    ...Object.values(KUBEADM_ADDONS).map(({ workload }) => workload),
    ...everyAppliedPart().flatMap(({ workloads = [] }) => workloads.map(({ name }) => name)),
  ]);
  const isNeeded = (name: string): boolean =>
    needed.has('all') || needed.has(name) || (needed.has('daemons') && name.includes('/DaemonSet/'));
  return [...builtIn].filter((name) => isNeeded(name) && !rewritten.has(name));
}

/** No kind has both fields for the number of pods. */
const FIELDS = [
  '.metadata.namespace',
  '.kind',
  '.metadata.name',
  '.spec.replicas}{.status.desiredNumberScheduled',
  '.spec.template',
];

/** Shell for a control plane that lists the pod templates in the namespaces of these workloads. It never fails. */
export function templatesScript(workloads: readonly string[]): string {
  const namespaces = new Set(workloads.map((name) => name.split('/')[0] ?? ''));
  const lists = [...namespaces].map((namespace) => {
    const words = ['-n', namespace, 'get', 'deployments,daemonsets', '-o', fieldLines(...FIELDS)];
    return `${kubectl(timeFlag('--request-timeout', 10), ...words)} 2> /dev/null || :`;
  });
  return [OWN_API_SERVER, ...lists].join('\n');
}

/** One pod for each of these workloads that is in the answer to `templatesScript` and wants pods. */
function parseReturningPods(answer: string, workloads: readonly string[]): readonly TriedPod[] {
  return linesOf(answer).flatMap((line) => {
    const [namespace = '', kind, name, wanted, text = ''] = fieldsOf(line, FIELDS.length);
    const workload = `${namespace}/${kind}/${name}`;
    const template = workloads.includes(workload) && wanted !== '0' ? templateIn(text) : undefined;
    if (template?.spec === undefined) return [];
    const { labels, annotations } = template.metadata ?? {};
    const metadata = { generateName: `${name}-`, namespace, annotations, labels };
    return [{ workload, namespace, manifest: { apiVersion: 'v1', kind: 'Pod', metadata, spec: template.spec } }];
  });
}

interface TemplateJson {
  readonly metadata?: { readonly labels?: unknown; readonly annotations?: unknown };
  readonly spec?: unknown;
}

/** Undefined if the text is cut off. */
function templateIn(text: string): TemplateJson | undefined {
  try {
    return (JSON.parse(text) as TemplateJson | null) ?? undefined;
  } catch {
    return undefined;
  }
}

const LIST_WEBHOOKS = 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations';

/** Texts of the API server. Webhooks and policies come first, because their own messages may contain any words. */
const REMEDIES: readonly (readonly [pattern: RegExp, remedy: (namespace: string, name: string) => string])[] = [
  [
    /failed calling webhook "([a-z\d.-]+)"/,
    (_, name) => `repair the service of the webhook ${name}, or delete its configuration (${LIST_WEBHOOKS})`,
  ],
  [
    /admission webhook "([a-z\d.-]+)" denied/,
    (namespace, name) => `exempt the namespace ${namespace} from the webhook ${name} (${LIST_WEBHOOKS})`,
  ],
  [
    /ValidatingAdmissionPolicy '[^']+' with binding '([a-z\d][a-z\d.-]*)'/,
    (namespace, name) =>
      `exempt the namespace ${namespace} from the policy (kubectl edit validatingadmissionpolicybinding ${name})`,
  ],
  [
    /(?:exceeded|failed) quota: ([a-z\d][a-z\d.-]*)/,
    (namespace, name) => `change or delete the quota (kubectl -n ${namespace} edit resourcequota ${name})`,
  ],
  [
    // A default limit below the pod's request makes the pod invalid, and that message does not name the LimitRange.
    /must be less than or equal to \S+ limit|(?:minimum|maximum) \S+ usage per|limit to request ratio per/,
    (namespace) => `change or delete the LimitRange (kubectl -n ${namespace} edit limitranges)`,
  ],
  [
    /violates PodSecurity/,
    (namespace) => `run kubectl label namespace ${namespace} --overwrite pod-security.kubernetes.io/enforce=privileged`,
  ],
];

/** What to do if the API server rejects a pod in this namespace with this text, as an imperative. */
function rejectionRemedy(rejection: string, namespace: string): string {
  for (const [pattern, remedy] of REMEDIES) {
    const match = pattern.exec(rejection);
    if (match !== null) return remedy(namespace, match[1] ?? '');
  }
  return 'fix what the API server reports';
}
