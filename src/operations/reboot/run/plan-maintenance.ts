import { orAllowing } from '../../../errors/advice.ts';
import { allowFlags, wordsOfConsent } from '../../../app/consents/consent-words.ts';
import { unallowedOf, workloadConsents } from '../../../app/consents/workload-consents.ts';
import { kubeletSettingsOf } from '../../../app/deploy/kubelet-settings-of.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { observeHost } from '../../../app/look/observe-fleet.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { observeStarted } from '../../../app/look/observe-started.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';
import { unsupportedLine } from '../../../app/refusals/refuse-plan.ts';
import { AppError } from '../../../errors/app-error.ts';
import { DRAINED_ANNOTATION, type NodeFact } from '../../../facts/cluster-facts.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { scaled } from '../../../hosts/timeout-factor.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { COMMANDS_DUE_ANNOTATION } from '../../../model/rollout.ts';
import { toHostId } from '../../../plan/plan.ts';
import type { RefusedStep } from '../../../planners/board/draft-board.ts';
import type { DeployPlan } from '../../../planners/board/step-types.ts';
import { count } from '../../../util/count.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { pollUntil, type PollClock } from '../../../util/poll.ts';
import type { NodeWork } from '../plan/node-turn.ts';
import { planDrains, planUncordons } from '../plan/plan-cordons.ts';
import { planReboots, type RebootsInput } from '../plan/plan-reboots.ts';
import { chooseNodes, type NodeChoice } from './choose-nodes.ts';
import { dnsRisks, RESOLVER_PROBES } from './dns-risks.ts';
import { listOsUpdates } from './list-os-updates.ts';
import { refuseHeld } from '../../../app/refusals/refuse-held.ts';
import { allowedIn } from '../../../app/consents/consents.ts';
import { FAILED_CHANGE } from '../../../facts/decisions/rollout-stops.ts';
import { judgeEffects } from '../../../app/refusals/judge-effects.ts';

export interface PlannedMaintenance extends RunnablePlan {
  /** Lines for people, before the question. */
  readonly notes: readonly string[];
}

export interface RebootRequest extends RebootContext, Pick<RebootsInput, 'reboots'> {
  readonly choice: NodeChoice;
  /** Whether the packages of the distribution are updated first. */
  readonly updates: boolean;
}

/**
 * Plans `node reboot` and `os update`. Changes nothing. Throws `refused` if etcd cannot spare a chosen control plane.
 */
export async function planNodeReboots(loaded: LoadedCluster, request: RebootRequest): Promise<PlannedMaintenance> {
  const { cluster, desired } = loaded;
  const { reboots, deadlineMs } = request;
  const chosen = chooseUnheld(cluster, request);
  const named = cluster.nodes.filter(({ name }) => request.choice.names.includes(name));
  if (request.updates) refuseHeld(named, 'only node commands override a hold');
  const context = withOnly(cluster, chosen, request);
  const snapshot = await lookAfterReboots(cluster, chosen, context);
  const updates = request.updates ? { updates: await listOsUpdates(chosen, snapshot, context) } : {};
  const { plan, skipped, stopped, work, rebooted, refused, risks } = planReboots({
    cluster,
    desired,
    snapshot,
    chosen: new Set(chosen),
    allowed: allowedIn(request.purpose),
    reboots,
    ...updates,
    deadlineMs,
    nowMs: Date.now(),
  });
  refuseStopped(stopped);
  if (refused.length > 0)
    throw new AppError('refused', 'etcd cannot spare a control plane now', {
      changed: 'nothing',
      details: refused.map(unsupportedLine),
      hint: 'kubewright status shows the members. To go on with the workers, name them or their pools',
    });
  if (rebooted.length > 0) context.onProgress(`continuing an earlier run, which has rebooted ${nameRanges(rebooted)}`);
  const controlPlanes = cluster.nodes.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const stops =
    controlPlanes.length === 1 && work.get(controlPlanes[0] ?? '')?.reboot !== undefined
      ? ['the API does not answer while the only control plane reboots']
      : [];
  const rebooting = [...work].flatMap(([node, { reboot }]) => (reboot === undefined ? [] : [node]));
  const warnings = [...memoryRisks(loaded, rebooting), ...dnsRisks(snapshot, rebooting)];
  return {
    ...(await runnable(loaded, snapshot, plan, context)),
    refused: skipped,
    notes: [...summaryOf(work), ...risks, ...stops, ...warnings, ...waitingNotes(snapshot, [])],
  };
}

/** A pool and `--all` leave out the nodes on hold. Only its own name chooses such a node. */
function chooseUnheld(cluster: Cluster, { choice, onProgress }: RebootRequest | CordonRequest): readonly string[] {
  const chosen = chooseNodes(cluster, choice);
  const skipped: readonly string[] = cluster.nodes
    .filter(({ name, isHeld }) => isHeld === true && chosen.includes(name) && !choice.names.includes(name))
    .map(({ name }) => name);
  if (skipped.length > 0) onProgress(`skipping ${nameRanges(skipped)} on hold`);
  return chosen.filter((name) => !skipped.includes(name));
}

/**
 * The memory of each NUMA node can change with a boot, and the kubelet then rejects its own record (kubernetes#131253).
 */
function memoryRisks({ cluster }: LoadedCluster, rebooting: readonly string[]): readonly string[] {
  const settingsOf = kubeletSettingsOf(cluster);
  const nodes = rebooting.filter((node) => settingsOf(node)['memoryManagerPolicy'] === 'Static');
  const fix = "Then delete memory_manager_state in the kubelet's data folder, by default /var/lib/kubelet";
  return nodes.length === 0
    ? []
    : [
        `warning: memoryManagerPolicy is Static on ${nameRanges(nodes)}. With several NUMA nodes, the kubelet may not start after a reboot. ${fix}`,
      ];
}

/** These commands have one task, so a part of it would only surprise. */
function refuseStopped(stopped: readonly RefusedStep[]): void {
  const [first, ...others] = new Set(stopped.flatMap(({ why, isImplied }) => (isImplied ? [] : why)));
  if (first === undefined) return;
  throw new AppError('refused', 'the rollout cannot go on', { changed: 'nothing', details: others, hint: first });
}

const dueIn = ({ cluster }: Snapshot): readonly NodeFact[] =>
  Object.values(cluster.state === 'known' ? cluster.value.nodes : {}).filter(
    ({ annotations }) => COMMANDS_DUE_ANNOTATION in annotations,
  );

/** Names the nodes that an earlier run has taken out, except those that the user uncordons now. */
function waitingNotes(snapshot: Snapshot, uncordoned: readonly string[]): readonly string[] {
  const out = dueIn(snapshot)
    .filter(({ name, isCordoned }) => isCordoned === true && !uncordoned.includes(name))
    .map(({ name }) => name);
  return out.length === 0
    ? []
    : [`the commands of afterReturn on a control plane wait for the uncordon of ${nameRanges(out)}`];
}

/** One line for nodes with the same work. */
function summaryOf(work: ReadonlyMap<string, NodeWork>): readonly string[] {
  const groups = new Map<string, string[]>();
  for (const [node, { updates, reboot }] of work) {
    if (updates === undefined) continue;
    const then =
      reboot === undefined ? 'no reboot' : reboot === 'if asked' ? 'a reboot if the system asks for it' : 'a reboot';
    const words = `${count(updates.packages.length, 'package')}, and ${then}`;
    groups.set(words, [...(groups.get(words) ?? []), node]);
  }
  return [...groups].map(([words, nodes]) => `${nameRanges(nodes)}: ${words}`);
}

export interface CordonRequest extends SettleContext {
  readonly choice: NodeChoice;
  readonly want: 'drained' | 'uncordoned';
}

/** Plans `node drain` and `node uncordon`. Machines of the nodes may be off, unless the user has commands for them. */
export async function planNodeCordons(loaded: LoadedCluster, request: CordonRequest): Promise<PlannedMaintenance> {
  const { cluster, desired } = loaded;
  const chosen = chooseUnheld(cluster, request);
  const commands = cluster.wide.commands?.[request.want === 'drained' ? 'beforeDrain' : 'afterReturn'] ?? [];
  const areOnNodes = commands.some(({ where }) => where === 'node');
  let context = withOnly(cluster, areOnNodes ? chosen : [], request);
  let snapshot = await lookForMaintenance(cluster, context);
  const waiting = dueIn(snapshot).flatMap(({ name }) => (chosen.includes(name) ? [] : [name]));
  if (areOnNodes && request.want === 'uncordoned' && waiting.length > 0) {
    context = withOnly(cluster, [...chosen, ...waiting], request);
    snapshot = await lookForMaintenance(cluster, context);
  }
  const registered = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  const absent = chosen.filter((name) => !(name in registered));
  const nodes = chosen.filter((name) => name in registered);
  const wrong = nodes.length === 0 ? absent : absent.filter((name) => request.choice.names.includes(name));
  if (wrong.length > 0)
    throw new AppError('refused', `the cluster has no node ${nameRanges(wrong)}`, {
      changed: 'nothing',
      hint: 'name only nodes that have joined',
    });
  if (absent.length > 0) context.onProgress(`skipping ${nameRanges(absent)}, which the cluster does not have`);
  const input = { cluster, desired, snapshot, nodes, allowed: allowedIn(request.purpose) };
  const { plan, stopped } = (request.want === 'drained' ? planDrains : planUncordons)(input);
  refuseStopped(stopped);
  const notes = request.want === 'drained' ? [] : waitingNotes(snapshot, nodes);
  return { ...(await runnable(loaded, snapshot, plan, context)), notes };
}

async function runnable(
  { cluster }: LoadedCluster,
  snapshot: Snapshot,
  drafted: DeployPlan,
  context: SettleContext,
): Promise<RunnablePlan> {
  const { fleet, purpose, onProgress } = context;
  checkWellFormed(drafted);
  const { plan, workloads, consents } = await judgeEffects(drafted, { cluster, snapshot }, context);
  const missing =
    purpose.kind === 'preview' ? workloadConsents(unallowedOf(workloads ?? [], purpose.allowed ?? [])) : consents;
  if (missing.length > 0) onProgress(`a run needs ${allowFlags(...missing)}`);
  const json = {
    ...toJson(cluster.wide.name, plan),
    ...(workloads !== undefined && { workloads }),
    allow: consents.map(wordsOfConsent),
  };
  return {
    ...runnableFor(cluster, snapshot),
    isJudged: true,
    allowed: allowedIn(purpose),
    fleet,
    plan,
    json,
    refused: [],
    snapshot,
    artifacts: new Map(),
  };
}

const PROBES = [{ probe: 'reboot' }, ...RESOLVER_PROBES] as const;
const EVERY_MS = 2000;

/** The same context with only the control planes and these nodes. */
function withOnly<C extends SettleContext>(cluster: Cluster, names: readonly string[], context: C): C {
  const wanted = new Set([...controlPlaneIds(cluster.nodes), ...names.map(toHostId)]);
  return { ...context, fleet: new Map([...context.fleet].filter(([hostId]) => wanted.has(hostId))) };
}

/** Looks at the machines and the cluster. Throws `cluster-unreachable` if no API server answers. */
async function lookForMaintenance(cluster: Cluster, context: SettleContext): Promise<Snapshot> {
  context.onProgress(`inspecting ${count(context.fleet.size, 'machine')}`);
  const snapshot = await observeStarted(PROBES, { ...context, controlPlanes: controlPlaneIds(cluster.nodes) });
  refuseDisputed(cluster.nodes, snapshot);
  if (snapshot.cluster.state === 'known') return snapshot;
  const hint =
    'if a control plane is rebooting, wait for it and run the command again. Otherwise run kubewright status';
  throw new AppError('cluster-unreachable', `no API server answers: ${snapshot.cluster.why}`, { retry: 'safe', hint });
}

export interface RebootContext extends SettleContext {
  /** Time for a machine to come back. */
  readonly deadlineMs: number;
  readonly clock?: PollClock;
}

/**
 * Like `lookForMaintenance`, after those of the chosen nodes and control planes are back that an earlier run has sent
 * into a reboot. Throws `host-unreachable` if one does not come back, because no further node may go down then.
 * A plan that is only shown does not wait.
 */
async function lookAfterReboots(
  cluster: Cluster,
  chosen: readonly string[],
  context: RebootContext,
): Promise<Snapshot> {
  const snapshot = await lookForMaintenance(cluster, context);
  const nodes = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  // The etcd member of a control plane that shuts down still answers for a while, so no gate would miss it.
  const controlPlanes = cluster.nodes.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const isExcused = (name: string): boolean =>
    allowedIn(context.purpose).some(({ code, node }) => code === FAILED_CHANGE && node === name);
  const away = [...new Set([...chosen.filter((name) => !isExcused(name)), ...controlPlanes])].filter((name) => {
    const host = hostOfNode(snapshot, name);
    return host.state === 'known'
      ? host.value.reboot?.isRebooting === true
      : chosen.includes(name) && DRAINED_ANNOTATION in (nodes[name]?.annotations ?? {});
  });
  if (away.length === 0 || context.purpose.kind === 'preview') return snapshot;
  context.onProgress(
    `waiting up to ${Math.round(scaled(context.deadlineMs) / 60_000)} min for ${nameRanges(away)}, which an earlier run has drained or rebooted`,
  );
  for (const name of away) await awaitMachine(name, context);
  return lookForMaintenance(cluster, context);
}

async function awaitMachine(name: string, { fleet, signal, deadlineMs, clock }: RebootContext): Promise<void> {
  const host = fleet.get(toHostId(name));
  if (host === undefined) return;
  let why = '';
  const isBack = async (): Promise<true | undefined> => {
    const facts = await observeHost(host, PROBES, signal);
    why = facts.state === 'known' ? 'it is still shutting down' : facts.why;
    return facts.state === 'known' && facts.value.reboot?.isRebooting !== true ? true : undefined;
  };
  await pollUntil(isBack, {
    what: `${name} to come back`,
    deadlineMs: scaled(deadlineMs),
    everyMs: EVERY_MS,
    signal,
    ...(clock !== undefined && { clock }),
  }).catch((cause: unknown) => {
    if (!(cause instanceof AppError) || cause.code !== 'gate-closed') throw cause;
    const hint = `look at its console. To continue without it, add --allow ${FAILED_CHANGE}=${name}, or run kubewright node remove --dead ${name}`;
    throw new AppError('host-unreachable', `${name} has not come back from its reboot`, {
      changed: 'nothing',
      details: [why],
      hint,
      ...orAllowing([`${FAILED_CHANGE}=${name}`]),
      retry: 'safe',
      cause,
    });
  });
}
