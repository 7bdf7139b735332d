import { kindOf } from '../../actions/kinds.ts';
import { fieldsOf, linesOf } from '../../facts/observe/sections.ts';
import { everyAppliedPart } from '../../parts/parts-of.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { fieldLines, kubectl, OWN_API_SERVER } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';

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
export function returningWorkloads({ steps }: Pick<DeployPlan, 'steps'>): readonly string[] {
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
export function parseReturningPods(answer: string, workloads: readonly string[]): readonly TriedPod[] {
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
