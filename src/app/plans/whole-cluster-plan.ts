import { orAllowing } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import { API_CLIENT_LISTS, apiClientsOf, oldPodsWaiver, type ApiClients } from '../../facts/api-clients.ts';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { downAmong, otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Question } from '../../facts/question.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { RotationObstacle } from '../../planners/encryption/rotation-obstacle.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { askNode } from '../fleet/ask-node.ts';
import { observeStarted } from '../look/observe-started.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { readLists } from '../look/read-lists.ts';
import { unseenLines } from '../look/unseen-fact.ts';
import { runnableFor, type RunnablePlan } from './runnable-plan.ts';
import { checkWellFormed, toJson } from './plan-json.ts';
import { refuseDisputed } from '../refusals/refuse-disputed.ts';
import { checkConsentedNodes } from '../consents/check-consents.ts';
import { allowFlags, wordsOfConsent } from '../consents/consent-words.ts';
import { allowedIn } from '../consents/consents.ts';
import { refuseHeld } from '../refusals/refuse-held.ts';
import { authorityProbes, expiredAuthorityOn } from '../../facts/expiring-certificates.ts';
import { EXPIRED_CA_ADVICE } from '../../model/certificates.ts';
import { judgeEffects } from '../refusals/judge-effects.ts';
import { clusterHost } from '../fleet/api-servers.ts';

const UNREACHABLE = 'unreachable';

/** All nodes of a cluster whose API answers. */
export interface WholeCluster {
  readonly snapshot: Snapshot;
  readonly clients: ApiClients;
  /** Workers that are down, and that the user has named with `--allow unreachable`. */
  readonly without: readonly string[];
  /** Workers that others have joined. The rotation cannot reach them. */
  readonly ofOthers: readonly NodeFact[];
  /** Further workers of the file that are not Ready. */
  readonly unready: readonly string[];
  /** Asks the control plane that answered about the cluster. */
  readonly ask: <T>(question: Question<T>) => Promise<T>;
}

/** For messages. */
interface Wish {
  /** `replace the CAs`. */
  readonly deed: string;
  /** `the new CA`. */
  readonly needed: string;
}

/**
 * Looks at all nodes and at the programs that may use the API. Changes nothing.
 * Throws `host-unreachable` if a node is unreachable and not named, and `cluster-unreachable` if no API server answers.
 */
export async function lookAtWholeCluster(
  cluster: Cluster,
  probes: readonly ProbeRequest[],
  context: SettleContext,
  { deed, needed }: Wish,
): Promise<WholeCluster> {
  const { fleet, onProgress, signal } = context;
  const allowed = allowedIn(context.purpose).filter(({ code }) => code === UNREACHABLE);
  checkConsentedNodes(cluster, allowed);
  const named = cluster.nodes.filter(
    ({ name, role }) => role === 'worker' && allowed.some(({ node }) => node === name),
  );
  onProgress(`inspecting ${count(fleet.size, 'machine')}`);
  const snapshot = await observeStarted([...probes, ...authorityProbes], {
    ...context,
    controlPlanes: controlPlaneIds(cluster.nodes),
  });
  const nodes = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  // A worker that is Ready serves pods, and would lose the cluster.
  const without: readonly string[] = named.flatMap(({ name }) => (nodes[name]?.isReady === true ? [] : name));
  const rest = cluster.nodes.filter(({ name }) => !without.includes(name));
  for (const { name, role } of rest.filter((each) => allowed.some(({ node }) => node === each.name)))
    onProgress(
      `${allowFlags({ code: UNREACHABLE, node: name })} has no effect: ${name} ${role === 'worker' ? 'is Ready, so it' : 'is a control plane, which'} needs ${needed}`,
      'warning',
    );
  const unready = rest.flatMap(({ name, role }) => (role === 'worker' && nodes[name]?.isReady === false ? name : []));
  const isGone = ({ name, role }: Cluster['nodes'][number]): boolean =>
    role === 'worker' &&
    snapshot.cluster.state === 'known' &&
    !(name in nodes) &&
    hostOfNode(snapshot, name).state !== 'known';
  const otherwise = wordsToGoOn([...unready, ...rest.filter(isGone).map(({ name }) => name)]);
  refuseHeld(rest, `every node needs ${needed}`, otherwise);
  const hosts = Object.entries(snapshot.hosts).filter(([name]) => !without.includes(name));
  refuseUnseenNodes(Object.fromEntries(hosts), needed, otherwise);
  refuseDisputed(cluster.nodes, snapshot);
  if (snapshot.cluster.state !== 'known')
    throw new AppError(
      'cluster-unreachable',
      `no API server answers, so kubewright cannot ${deed}: ${snapshot.cluster.why}`,
      knownHosts(snapshot).some(([, host]) => expiredAuthorityOn(host) !== '')
        ? { hint: EXPIRED_CA_ADVICE }
        : { retry: 'safe' },
    );
  const { via } = snapshot.cluster.value;
  const asked = clusterHost(fleet, snapshot);
  if (asked === undefined) throw new AppError('internal', `${via} is not in the fleet`);
  const ask: WholeCluster['ask'] = (question) => askNode(asked, question, signal);
  const clients = apiClientsOf(await readLists(asked, API_CLIENT_LISTS, signal));
  warnOfUnusedWaivers(clients, context);
  return { snapshot, without, ofOthers: otherWorkersIn(snapshot, cluster), unready, clients, ask };
}

function warnOfUnusedWaivers({ workloads }: ApiClients, { purpose, onProgress }: SettleContext): void {
  const waivers = workloads.map(oldPodsWaiver);
  for (const consent of allowedIn(purpose).filter(({ code }) => code === 'old-pods')) {
    if (waivers.includes(wordsOfConsent(consent))) continue;
    const meant = waivers.find((waiver) => waiver.endsWith(`.${consent.node}`));
    const advice = meant === undefined ? '' : `. Did you mean --allow ${meant}?`;
    onProgress(`${allowFlags(consent)} has no effect: the rotation restarts no such workload${advice}`, 'warning');
  }
}

function wordsToGoOn(workers: readonly string[]): string {
  const flags = allowFlags(...workers.map((node) => ({ code: UNREACHABLE, node })));
  return flags === '' ? '' : `. To go on without the workers that are down, add ${flags}`;
}

/**
 * Throws `refused` if the plan would wait in vain because of a worker that is down, or a pod that cannot run.
 * `isBegun`: the earlier run itself may have made a worker NotReady.
 */
export function refuseEndlessWaits(
  { without, ofOthers, unready, clients }: WholeCluster,
  { plan, isBegun }: { readonly plan: DeployPlan; readonly isBegun: boolean },
): void {
  if (!isBegun && unready.length > 0)
    throw new AppError('refused', `the rotation needs workers that are not Ready: ${nameRanges(unready)}`, {
      changed: 'nothing',
      hint: `repair them. kubewright verify shows the cause${wordsToGoOn(unready)}`,
      ...orAllowing(unready.map((node) => `${UNREACHABLE}=${node}`)),
    });
  const awaited = plan.steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) =>
      action.kind === 'api-clients-restarted'
        ? action.workloads.filter((each) => !action.unawaited?.includes(each))
        : [],
    ),
  );
  // Kubernetes replaces such a pod only when it is sure to have ended, and no other one before it is ready.
  const members = clients.members.filter(({ workload }) => awaited.includes(workload));
  const running = new Set(members.flatMap(({ workload, node }) => (node === undefined ? [] : workload)));
  const down = new Set([...without, ...downAmong(ofOthers)]);
  const stuck = members.filter(({ workload, node }) => (node === undefined ? running.has(workload) : down.has(node)));
  if (stuck.length === 0) return;
  const waivers = [...new Set(stuck.map(({ workload }) => oldPodsWaiver(workload)))];
  const flags = waivers.map((waiver) => `--allow ${waiver}`).join(' ');
  throw new AppError('refused', 'StatefulSets cannot restart while one of their pods cannot run', {
    changed: 'nothing',
    details: stuck.map(({ workload, pod, node }) =>
      plainLine(`${workload}: pod ${pod} ${node === undefined ? 'fits on no node' : `is on ${node}, which is down`}`),
    ),
    hint: `make these pods run. If a machine is off, kubectl delete pod --force lets its pod start elsewhere, unless its volume is local. To keep all their old pods, add ${flags}`,
    ...orAllowing(waivers),
  });
}

/** Returns the plan, ready to run. Throws `refused` if there is an obstacle. */
export async function wholeClusterPlan(
  { cluster }: LoadedCluster,
  { snapshot }: WholeCluster,
  drafted: DeployPlan,
  context: SettleContext,
  readSecrets?: () => RunnablePlan['given'],
): Promise<RunnablePlan> {
  const { fleet } = context;
  const { plan, workloads } = await judgeEffects(drafted, { cluster, snapshot }, context);
  const given = readSecrets?.();
  checkWellFormed(drafted, new Set(given?.keys()));
  return {
    ...runnableFor(cluster, snapshot),
    isJudged: true,
    allowed: allowedIn(context.purpose),
    // While the CAs are replaced, the files of control planes differ. All of them were checked.
    controlPlanes: controlPlaneIds(cluster.nodes).filter(
      (hostId) => snapshot.cluster.state === 'known' && hostId in snapshot.cluster.value.nodes,
    ),
    fleet,
    plan,
    json: { ...toJson(cluster.wide.name, plan), ...(workloads !== undefined && { workloads }) },
    refused: [],
    snapshot,
    artifacts: new Map(),
    ...(given !== undefined && { given }),
  };
}

export function refuseObstacle({ why, hint, allow }: RotationObstacle): never {
  throw new AppError('refused', why, { changed: 'nothing', hint, ...orAllowing(allow ?? []) });
}

export function refuseUnseenNodes(hosts: Snapshot['hosts'], needed: string, otherwise = ''): void {
  const unseen = Object.entries(hosts).flatMap(([name, fact]) => (fact.state === 'known' ? [] : [{ name, fact }]));
  if (unseen.length === 0) return;
  throw new AppError(
    'host-unreachable',
    `${unseen.map(({ name }) => name).join(', ')} could not be checked, and every node needs ${needed}`,
    {
      changed: 'nothing',
      details: unseenLines(unseen.map(({ fact }) => fact)),
      hint: `make these nodes reachable, or remove them from the cluster. Then run the command again${otherwise}`,
    },
  );
}
