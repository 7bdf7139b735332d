import type { PlanJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { conditionsQuestion } from '../../facts/workloads/conditions.ts';
import { judgeMaintenance, type NodeVerdict } from '../../facts/workloads/judge-maintenance.ts';
import { RESTART_LISTS, WORKLOAD_LISTS, workloadsOf } from '../../facts/workloads/parse-workloads.ts';
import { isSilent } from '../../facts/workloads/selectors.ts';
import { idOf, type Place, type WorkloadFacts } from '../../facts/workloads/workload-facts.ts';
import type { Host } from '../../hosts/host.ts';
import type { Cluster } from '../../model/cluster.ts';
import { DEFAULT_DRAIN, type DrainPolicy } from '../../model/rollout.ts';
import type { HostId } from '../../plan/plan.ts';
import type { DeployPlan, DeployStep } from '../../planners/board/step-types.ts';
import type { Removal } from '../../planners/changes/departures.ts';
import type { Consent } from '../consents/consents.ts';
import { checkWorkloadConsents, workloadConsents, SECOND_POD } from '../consents/workload-consents.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { readLists } from '../look/read-lists.ts';
import { maintenanceOf } from './maintenance-of.ts';
import { rebootEdits } from './reboot-edits.ts';
import { workloadsJson } from './workloads-json.ts';
import { splitBatches } from './split-batches.ts';
import { judgeBackends, type Outage } from './judge-backends.ts';
import { settingsTree } from '../../planners/documents/shared-text.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';
import type { Fields } from '../../util/fields.ts';
import { nodeEffectsOf } from '../../actions/kinds.ts';
import type { NodeEffect } from '../../actions/effects.ts';
import { clusterHost } from '../fleet/api-servers.ts';

interface Planned {
  readonly cluster: Cluster | undefined;
  /** The facts that the plan was made from. */
  readonly snapshot: Snapshot;
  readonly removals?: readonly Removal[];
}

export interface JudgedPlan {
  /** Its drains know the pods without a controller that they may end, and its batches may be smaller. */
  readonly plan: DeployPlan;
  /** For the plan's JSON. Undefined if the plan concerns no pod. */
  readonly workloads: PlanJson['workloads'];
  /** The consents that a run needs. Empty if the plan will run, because they were given. */
  readonly consents: readonly Consent[];
}

type Context = Pick<SettleContext, 'fleet' | 'signal' | 'purpose' | 'onProgress'>;

/**
 * Judges what a plan does to the user's pods and volumes, before anything is cordoned. For a plan that will run, throws
 * `refused` if a loss or a blocked drain is not allowed.
 * Asks the cluster only if the plan drains or removes a node, restarts a kubelet, enlarges a static pod,
 * or sets a taint that ends pods.
 */
export async function judgeWorkloads(
  plan: DeployPlan,
  { cluster, snapshot, removals = [] }: Planned,
  context: Context,
): Promise<JudgedPlan> {
  const { fleet, purpose } = context;
  const unjudged = { plan, workloads: undefined, consents: [] };
  const seen = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined;
  const host = clusterHost(fleet, snapshot);
  if (seen === undefined || host === undefined) return unjudged;
  const hasCrashed = showsCrash(snapshot.hosts[seen.via]);
  const background = { cluster, snapshot, nodes: seen.nodes, removals, hasCrashed };
  const nodes = maintenanceOf(plan, background);
  if (nodes.length === 0) return unjudged;
  if (cluster !== undefined && nodes.some(({ drain }) => drain?.how === 'evicts'))
    for (const edit of rebootEdits(seen, cluster.wide)) context.onProgress(edit, 'notice');
  const isNeeded = nodes.some(({ drain, leaves }) => drain !== undefined || leaves !== undefined);
  const [listed] = await Promise.all([readWorkloads(host, isNeeded, context), sayUnmetConditions(plan, host, context)]);
  if (listed === undefined) return unjudged;
  const facts = withDownNodes(listed, plan);
  const { desired, policy } = wishesOf(cluster);
  const ofFile = arrivalsOf(desired, facts.nodes);
  const arrivals = removals.length === 0 ? [] : ofFile;
  const finishes = new Set([...nodesThat('returns', plan), ...removals.map(({ node }) => node)]);
  const joining = new Set(nodesThat('joins', plan));
  const leaving = new Set(removals.map(({ node }) => node));
  const halved = splitBatches(plan, facts, context.onProgress);
  const shutsPodsDown = (node: string): boolean => cluster !== undefined && hasGracefulShutdown(cluster, node);
  const outages = judgeBackends({ plan: halved, nodes: seen.nodes, arrivals, leaving, shutsPodsDown }, facts);
  refuseFatalOutages(outages, context);
  const split = withKeptPods(halved, outages);
  const judged = split === plan ? nodes : maintenanceOf(split, background);
  const kubeletFolders = desired.flatMap(({ name, system }) => system?.openFor(name).kubeletDataDir ?? []);
  const verdicts = judgeMaintenance(
    {
      nodes: judged,
      arrivals: ofFile.filter(({ name }) => removals.length > 0 || name in seen.nodes || joining.has(name)),
      finishes,
      kubeletFolders: [...new Set(kubeletFolders)],
      policy,
    },
    facts,
  );
  const workloads = verdicts.map((verdict) => {
    const own = outages.flatMap(({ node, concern }) => (node === verdict.node ? [concern] : []));
    return workloadsJson({ ...verdict, concerns: [...own, ...verdict.concerns] });
  });
  checkWorkloadConsents(workloads, purpose);
  return {
    plan: withExpectedLosses(withUnmanaged(split, verdicts), verdicts),
    workloads: workloads.length === 0 ? undefined : workloads,
    consents: purpose.kind === 'run' ? [] : workloadConsents(workloads),
  };
}

const wishesOf = (cluster: Cluster | undefined): { desired: Cluster['nodes']; policy: DrainPolicy } => ({
  desired: cluster?.nodes ?? [],
  policy: cluster?.wide.drain ?? DEFAULT_DRAIN,
});

const nodesThat = (deed: NodeEffect['does'], { steps }: DeployPlan): readonly string[] =>
  steps.flatMap(({ actions }) => nodeEffectsOf(actions).flatMap(({ does, node }) => (does === deed ? node : [])));

/** Any step on a silent node may bring it back, and so may the end of its drain. */
function withDownNodes(facts: WorkloadFacts, plan: DeployPlan): WorkloadFacts {
  const tended = new Set<string>([
    ...plan.steps.flatMap(({ on }) => ('hostId' in on ? [on.hostId] : [])),
    ...nodesThat('returns', plan),
  ]);
  const nodes = facts.nodes.map((node): Place =>
    isSilent(node) && !tended.has(node.name) ? { ...node, staysDown: true } : node,
  );
  return { ...facts, nodes };
}

/**
 * Every run takes the lock of a control plane. If a drained node has left since,
 * only that lock shows that the run did not end.
 */
function showsCrash(host: Snapshot['hosts'][HostId] | undefined): boolean {
  const lock = host?.state === 'known' ? host.value.lock : undefined;
  return lock?.isHeld === true || lock?.isExpired === true;
}

/** A restart of a kubelet may be what repairs the cluster, so it goes on without an answer. */
async function readWorkloads(
  host: Host,
  isNeeded: boolean,
  { signal, onProgress }: Context,
): Promise<WorkloadFacts | undefined> {
  try {
    return workloadsOf(await readLists(host, isNeeded ? WORKLOAD_LISTS : RESTART_LISTS, signal));
  } catch (cause) {
    if (signal.aborted || !(cause instanceof Error)) throw cause;
    if (isNeeded) {
      const details = [cause.message, ...(cause instanceof AppError ? cause.details : [])];
      throw new AppError('cluster-unreachable', 'the pods and volumes of the cluster could not be read', {
        changed: 'nothing',
        details,
        retry: 'safe',
        cause,
      });
    }
    onProgress(
      `the pods could not be read, so kubewright does not know whether the kubelets admit all of them again: ${cause.message}`,
    );
    return undefined;
  }
}

/** A misspelt condition would otherwise show only in the middle of the run. */
async function sayUnmetConditions({ steps }: DeployPlan, host: Host, { signal, onProgress }: Context): Promise<void> {
  const gate = steps.flatMap(({ gates }) => gates).find((each) => each.gate === 'conditions-hold');
  if (gate === undefined) return;
  for (const line of await askNode(host, conditionsQuestion(gate.conditions), signal))
    onProgress(`the run waits for a condition of spec.rollout that does not hold now: ${line}`);
}

function hasGracefulShutdown({ wide, nodes }: Cluster, node: string): boolean {
  const own = nodes.find(({ name }) => name === node);
  const config = mergePatch(
    settingsTree(wide.kubeletConfig) as unknown as Fields,
    own?.kubeletConfig.openFor(own.name) ?? {},
  );
  return /[1-9]/.test(JSON.stringify([config['shutdownGracePeriod'], config['shutdownGracePeriodByPodPriority']]));
}

function refuseFatalOutages(outages: readonly Outage[], { purpose }: Context): void {
  const fatal = outages.filter(({ isFatal }) => isFatal);
  if (fatal.length === 0 || purpose.kind !== 'run') return;
  throw new AppError('refused', 'the plan needs a webhook or an API that it would leave without a pod', {
    changed: 'nothing',
    details: fatal.map(({ node, concern }) => `${node}: ${concern.object}: ${concern.why}`),
    hint: `${SECOND_POD}. Or set the failurePolicy of the webhook to Ignore until the run has ended`,
  });
}

/** A run gets past its consents only if the user has allowed this. */
function withKeptPods(plan: DeployPlan, outages: readonly Outage[]): DeployPlan {
  const withPods = (planned: DeployStep['actions'][number]): DeployStep['actions'][number] => {
    const { action } = planned;
    if (action.kind !== 'node-drained') return planned;
    const keeps = new Set(outages.flatMap(({ node, keeps: label }) => (node === action.node ? (label ?? []) : [])));
    return keeps.size === 0 ? planned : { ...planned, action: { ...action, keeps: [...keeps] } };
  };
  return outages.every(({ keeps }) => keeps === undefined)
    ? plan
    : { ...plan, steps: plan.steps.map((step) => ({ ...step, actions: step.actions.map(withPods) })) };
}

function withUnmanaged(plan: DeployPlan, verdicts: readonly NodeVerdict[]): DeployPlan {
  const byNode = new Map(
    verdicts.flatMap(({ node, unmanaged }) => (unmanaged.length === 0 ? [] : [[node, unmanaged.map(idOf)] as const])),
  );
  const withPods = (planned: DeployStep['actions'][number]): DeployStep['actions'][number] => {
    const { action } = planned;
    const ends = action.kind === 'node-drained' ? byNode.get(action.node) : undefined;
    return action.kind === 'node-drained' && ends !== undefined ? { ...planned, action: { ...action, ends } } : planned;
  };
  return byNode.size === 0
    ? plan
    : { ...plan, steps: plan.steps.map((step) => ({ ...step, actions: step.actions.map(withPods) })) };
}

/** A run gets here only if the user has allowed these losses, so they do not stop it. */
function withExpectedLosses(plan: DeployPlan, verdicts: readonly NodeVerdict[]): DeployPlan {
  const ended = (node: string): readonly string[] =>
    verdicts
      .filter((verdict) => verdict.node === node)
      .flatMap(({ concerns }) =>
        concerns.flatMap(({ effect, object }) => (effect === 'ended' ? [object.replace(/^pod /, '')] : [])),
      );
  const withPods = (planned: DeployStep['actions'][number]): DeployStep['actions'][number] => {
    const { action } = planned;
    const expected = action.kind === 'pods-kept' ? ended(action.node) : [];
    return action.kind === 'pods-kept' && expected.length > 0
      ? { ...planned, action: { ...action, expected } }
      : planned;
  };
  return verdicts.length === 0
    ? plan
    : { ...plan, steps: plan.steps.map((step) => ({ ...step, actions: step.actions.map(withPods) })) };
}

const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';

/**
 * The nodes of the file with the labels and taints that they have when the first node leaves. The room on a new node is
 * not known, so it counts as large enough. It is taken to have the processor and the system of the others.
 */
function arrivalsOf(nodes: Cluster['nodes'], present: readonly Place[]): readonly Place[] {
  const byName = new Map(present.map((place) => [place.name, place]));
  const common = { 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': present[0]?.labels['kubernetes.io/arch'] ?? '' };
  return nodes.map(({ name, role, labels, taints }): Place => {
    const isControlPlane = role === 'control-plane';
    const now = byName.get(name) ?? {
      name,
      labels: { ...common, 'kubernetes.io/hostname': name, ...(isControlPlane && { [CONTROL_PLANE]: '' }) },
      // A new control plane is tainted like those that exist.
      taints: isControlPlane
        ? present.flatMap((place) => place.taints.filter(({ key }) => key === CONTROL_PLANE)).slice(0, 1)
        : [],
      isCordoned: false,
      isMarked: false,
      capacity: {},
      allocatable: undefined,
    };
    return {
      ...now,
      labels: { ...now.labels, ...labels.openFor(name) },
      taints: [...now.taints, ...taints.openFor(name)],
    };
  });
}
