import { AppError } from '../../errors/app-error.ts';
import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { blockedEvictions, waitingEvictions } from '../../facts/decisions/blocked-evictions.ts';
import type { Budget, DrainedPod } from '../../facts/decisions/blocked-evictions.ts';
import type { LockFact } from '../../facts/host-facts.ts';
import type { Host } from '../../hosts/host.ts';
import { needsDrain } from '../../planners/changes/departures.ts';
import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import { OWN_DIRECTORY } from '../../facts/section-script.ts';
import { API_ACCESS, apiGet } from '../../shell/api-requests.ts';

const TIMEOUT_MS = 30_000;
const MIRROR = 'kubernetes.io/config.mirror';

interface Json {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly labels?: Record<string, string>;
    readonly annotations?: Record<string, string>;
    readonly ownerReferences?: readonly { readonly kind: string }[];
  };
}
interface PodJson extends Json {
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly phase?: string; readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}
interface BudgetJson extends Json {
  readonly spec: { readonly selector?: { readonly matchLabels?: Record<string, string>; readonly matchExpressions?: Budget['matchExpressions'] } };
  readonly status?: { readonly disruptionsAllowed?: number; readonly expectedPods?: number; readonly desiredHealthy?: number };
}

/** Pods that a drain evicts. Leaves out pods of DaemonSets, static pods and pods that have ended. */
function drainedPod({ metadata, spec, status }: PodJson): readonly DrainedPod[] {
  const owner = metadata.ownerReferences?.[0]?.kind;
  if (owner === 'DaemonSet' || MIRROR in (metadata.annotations ?? {}) || status.phase === 'Succeeded' || status.phase === 'Failed') return [];
  const isReady = status.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') ?? false;
  return [{ namespace: metadata.namespace, name: metadata.name, node: spec.nodeName ?? '', labels: metadata.labels ?? {}, isReady, ...(owner !== undefined && { owner }) }];
}

function budgetOf({ metadata, spec, status = {} }: BudgetJson, canWait: boolean): Budget {
  const { matchLabels = {}, matchExpressions = [] } = spec.selector ?? {};
  const { disruptionsAllowed: now = 0, expectedPods = 0, desiredHealthy = 0 } = status;
  const disruptionsAllowed = canWait ? Math.max(now, expectedPods - desiredHealthy) : now;
  return { namespace: metadata.namespace, name: metadata.name, matchLabels, matchExpressions, disruptionsAllowed };
}

interface Drains {
  readonly nodes: readonly string[];
  /** The nodes are drained one after another. Then it only matters whether a budget allows a disruption once all of its pods are ready. */
  readonly canWait: boolean;
}

/** Traces of a run that did not end. */
interface EarlierRun {
  readonly nodes?: ClusterFacts['nodes'];
  /** The lock of a control plane, which every run takes. */
  readonly lock?: LockFact | undefined;
}

/**
 * Throws `refused` with every pod that cannot leave its node, for all nodes that the plan drains, before anything is cordoned. `host` is a control plane.
 * Returns lines about drains that have to wait for new pods.
 */
export async function refuseBlockedDrains(
  { plan, removals }: Pick<DeployAnswer, 'plan' | 'removals'>,
  host: Host,
  signal: AbortSignal,
  { nodes = {}, lock }: EarlierRun = {},
): Promise<readonly string[]> {
  const leaving = removals.filter(needsDrain).map(({ node }) => node);
  const drained = plan.steps.flatMap(({ actions }) => actions.flatMap(({ action }) => (action.kind === 'node-drained' ? [action.node] : [])));
  // The drain of an interrupted run may have used the budgets up, until the new pods are ready. If its node has left since, only the lock shows the crash.
  const isContinued = lock?.isHeld === true || lock?.isExpired === true || leaving.some((node) => nodes[node]?.annotations[DRAINED_ANNOTATION] !== undefined);
  const ofRemovals = await refuseDrains({ nodes: leaving, canWait: isContinued }, host, signal);
  return [...ofRemovals, ...(await refuseDrains({ nodes: drained.filter((node) => !leaving.includes(node)), canWait: true }, host, signal))];
}

async function refuseDrains({ nodes, canWait }: Drains, host: Host, signal: AbortSignal): Promise<readonly string[]> {
  if (nodes.length === 0) return [];
  const paths = ['/apis/policy/v1/poddisruptionbudgets', ...nodes.map((node) => `/api/v1/pods?fieldSelector=${encodeURIComponent(`spec.nodeName=${node}`)}`)];
  const answer = await host.read(`${OWN_DIRECTORY}\n${API_ACCESS}\nset -eu\n${paths.map(apiGet).join(`\nprintf '\\036'\n`)}`, { signal, timeoutMs: TIMEOUT_MS });
  const [budgets = '', ...pods] = answer.split('\u001E');
  const items = <T>(text: string): readonly T[] => (JSON.parse(text) as { readonly items: readonly T[] }).items;
  const leaving = pods.flatMap((text) => items<PodJson>(text)).flatMap(drainedPod);
  const limits = items<BudgetJson>(budgets).map((budget) => budgetOf(budget, canWait));
  const blocked = blockedEvictions(leaving, limits);
  if (blocked.length === 0) return waitingEvictions(leaving, limits);
  throw new AppError('refused', `some pods cannot move away from ${[...new Set(blocked.map(({ node }) => node))].join(', ')}; nothing was changed`, {
    details: blocked.map(({ node, pod, why }) => `${node}: pod ${pod}: ${why}`),
    hint: 'fix what is listed for each pod, then run the command again. If other pods of a budget are starting, it is enough to wait for them',
  });
}
