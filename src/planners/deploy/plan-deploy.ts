import { retryWords } from '../../facts/decisions/rollout-stops.ts';
import type { ByArchitecture } from '../../catalogue/architectures.ts';
import type { Release } from '../../catalogue/release.ts';
import { bareSnapshot } from '../../facts/bare-host.ts';
import { joinProbes } from '../../facts/join-state.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { USER_FILE_LIST } from '../../facts/machine/user-file-list.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { recordedFeatures } from '../../facts/recorded-features.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import { contextOf, type Cluster, type ClusterWide, type ClusterNode, type NodeContext } from '../../model/cluster.ts';
import { ALL_FEATURES, NO_FEATURES, withAsked, type Features } from '../../model/features.ts';
import { keysToRotate } from '../../model/keys-left.ts';
import { partsOf, type Parts } from '../../parts/parts-of.ts';
import { toHostId } from '../../plan/plan.ts';
import type { AddonWork } from '../planning/addon-work.ts';
import type { ArtifactRefs } from '../planning/artifact-refs.ts';
import { rollbackIn, type Change, type Unsupported } from '../changes/change.ts';
import { sortChanges } from '../changes/sort-changes.ts';
import { type LeftOut, type Removal, addressOf } from '../changes/departures.ts';
import { appliedSettings, wantedDefaults } from '../changes/cluster-record.ts';
import { listChanges } from '../changes/list-changes.ts';
import { checkQuorum, expectedMembers, type QuorumNotes } from '../changes/check-quorum.ts';
import { departuresOf, type Deployment } from './deployment.ts';
import { planPhases } from './phases.ts';
import type { DraftBoard, RefusedStep } from '../board/draft-board.ts';
import { patchPaths } from '../documents/patches.ts';
import { REGISTRY_LIST } from '../files/registries.ts';
import { readAuthority } from './read-authority.ts';
import type { Restoration } from '../planning/restoration.ts';
import { beginBoard } from '../restore/plan-set-aside.ts';
import { restoreProbe } from '../restore/unfinished-restore.ts';
import type { UnstartedMember } from '../nodes/unstarted-members.ts';
import { needsEtcdBridge } from '../planning/needs-etcd-bridge.ts';
import { takesTurns, traitProbes, type IsContent, type Planning } from '../planning/planning.ts';
import type { DeployPlan, Reach } from '../board/step-types.ts';
import { upgradeProbe } from '../../actions/kinds/kubeadm-upgraded.ts';
import { decideStart, type Start } from './decide-start.ts';
import { planKeepSettings } from '../nodes/plan-kept-settings.ts';
import { unfitRequests } from '../settings/check-requests.ts';
import { unknownAudiences, withFormerIssuers } from '../settings/token-issuers.ts';
import { checkManifestCopies } from '../settings/manifest-copies.ts';
import { foundNetworkOf } from '../../facts/found-network.ts';
import type { ChangedKey } from '../changes/changed-key.ts';
import { changedKeys, lostAddresses, machineKeys, stepKeys } from '../settings/changed-keys.ts';
import { heldNodes } from '../../facts/decisions/held-nodes.ts';
import { blockedByHolds } from '../changes/held-changes.ts';
import type { NodeAccount, Standing } from '../board/node-account.ts';
import { waitingCommands, type WaitingCommands } from '../drains/user-commands.ts';
import { deletedObjects, hopelessNodes, NO_DAMAGE_LEFT, ofNodeItself, skippedRepairs } from '../repair/left-damage.ts';
import { takeAccount, type NodeChoices } from './take-account.ts';
import { blockedByUntil } from './until.ts';
import { TRUSTED_CA_LIST } from '../../shell/trust-store.ts';
import { CA_CHAIN } from '../../model/ca-chain.ts';
import { chainOf, refusedCa, withRemainingCa } from '../nodes/company-ca.ts';

export interface DeployInput extends NodeChoices {
  readonly cluster: Cluster;
  /** Digest of the desired cluster. */
  readonly desired: string;
  readonly snapshot: Snapshot;
  /** For the architecture of each observed node. */
  readonly artifacts: ByArchitecture<ArtifactRefs>;
  readonly release: Release;
  /** Default: no file with a secret counts as up to date. */
  readonly isContent?: IsContent;
  /** Nodes that the user has named as dead. They leave although their machines cannot be reached. */
  readonly dead?: ReadonlySet<string>;
  /**
   * Nodes that the user has named as reinstalled. Other bare machines are left out.
   * Undefined if the plan is only shown.
   */
  readonly reinstalled?: ReadonlySet<string> | undefined;
  /** Checks of kubeadm that preflight has reported. A run needs `--allow` for them, so kubeadm ignores them. */
  readonly ignoredChecks?: Planning['ignoredChecks'];
  /**
   * A backup that becomes the contents of the cluster.
   * If the machines have a cluster already, the plan is that of any other run.
   */
  readonly restoration?: Restoration | undefined;
  /** What charts and manifests need. The caller has rendered them and compared them with the cluster. */
  readonly addonWork?: readonly AddonWork[] | undefined;
}

export interface DeployAnswer {
  readonly plan: DeployPlan;
  readonly account: NodeAccount;
  /** The user's commands that still wait after the plan. */
  readonly commands: readonly WaitingCommands[];
  /** Steps that are left out, because something that they rely on could not be observed. */
  readonly refused: readonly RefusedStep[];
  /** The rollout rule has refused some of them. */
  readonly isStopped: boolean;
  /** What the steps are about, besides their own machines. */
  readonly reaches: readonly Reach[];
  /** Changes that this version does not support. Nothing may run while there are any. */
  readonly unsupported: readonly Unsupported[];
  /** Every difference between the file and the cluster. Empty if the cluster could not be observed. */
  readonly changes: readonly Change[];
  /** The settings that change, in the keys of the cluster file. */
  readonly keys: readonly ChangedKey[];
  /** Nodes that leave, some of them to join again. The user must allow each by name. */
  readonly removals: readonly Removal[];
  /** etcd members that are removed because their join never finished. */
  readonly unstarted: readonly UnstartedMember[];
  /** Risks that the user should know before the run. */
  readonly risks: readonly string[];
  /** The plan only finishes the start of a new cluster. All else needs another plan afterwards. */
  readonly onlyFounds?: true;
  /** Set if the cluster could not be observed but may exist. Nothing may run then. */
  readonly unobserved: string | undefined;
  /** What to do then, if the cause is known. */
  readonly wayToObserve?: string | undefined;
}

/** Plans everything that is missing between the machines and the cluster of the file. Pure. */
export function planDeploy(input: DeployInput): DeployAnswer {
  const { left = NO_DAMAGE_LEFT } = input;
  // Only a plan shows whether it can cure a damaged node. If not, it must neither change that node nor wait for it.
  const trial = ofNodeItself(left).length === 0 ? undefined : draftDeploy(input);
  const hopeless = hopelessNodes(left, trial?.board.steps() ?? []);
  const { board, undecided, ...drafted } =
    hopeless.size === 0 && trial !== undefined ? trial : draftDeploy(input, hopeless);
  const { account } = board;
  const refused = board.refused().map((step) => {
    const allow = undecided.find(({ node }) => node === step.hostId)?.allow;
    return allow === undefined ? step : { ...step, allow };
  });
  return {
    ...drafted,
    account,
    // After a damage that stays, it would wait in vain.
    plan: board.plan(input.desired, { withoutWaits: left.damages.length > 0 }),
    refused: [...skippedRepairs(left, (node) => account.isLeftOut(node), board.onlyWaits()), ...refused],
    isStopped: board.rule.hasStopped,
    reaches: board.reaches(),
    commands: waitingCommands({ board, wide: input.cluster.wide }),
  };
}

/** Facts that decide whether there is a cluster. */
const startProbes: readonly ProbeRequest[] = [
  ...joinProbes,
  ...traitProbes,
  restoreProbe,
  upgradeProbe,
  { probe: 'file', path: CLUSTER_CA, text: true },
  { probe: 'file', path: CA_CHAIN, text: true },
  { probe: 'file', path: REGISTRY_LIST, text: true },
  { probe: 'file', path: USER_FILE_LIST, text: true },
  { probe: 'file', path: TRUSTED_CA_LIST, text: true },
  ...patchPaths.map((path) => ({ probe: 'file', path, text: true }) as const),
];

/**
 * The probes that the planner needs on every host.
 * It finds them by planning for machines without any software, because no goal is met there.
 */
export function deployProbes({ cluster, ...input }: Omit<DeployInput, 'snapshot'>): readonly ProbeRequest[] {
  const nodes = twoOfEachSort(cluster.nodes);
  const hostIds = nodes.map(({ name }) => toHostId(name));
  const { board } = draftDeploy({
    ...input,
    cluster: { ...cluster, nodes },
    snapshot: bareSnapshot(hostIds, startProbes),
  });
  // A restore may continue with a running cluster, and its backup may have fewer defaults than a new one.
  const ofApply = input.restoration === undefined ? [] : deployProbes({ ...input, cluster, restoration: undefined });
  return [...board.probes(), ...startProbes, ...ofApply];
}

/** Two nodes of each sort, so that each has a peer. A thousand similar workers need the same probes. */
function twoOfEachSort(nodes: Cluster['nodes']): Cluster['nodes'] {
  const seen = new Map<string, number>();
  return nodes.filter(({ name, role, labels, taints, args, system }) => {
    const given = [Object.keys(labels.openFor(name)), taints.openFor(name), ...Object.values(args.openFor(name))].map(
      ({ length }) => length > 0,
    );
    const sort = `${role} ${given.join(' ')} ${JSON.stringify(system?.openFor(name))}`;
    const count = (seen.get(sort) ?? 0) + 1;
    seen.set(sort, count);
    return count <= 2;
  });
}

interface Drafted extends Omit<DeployAnswer, 'plan' | 'account' | 'commands' | 'refused' | 'isStopped' | 'reaches'> {
  readonly board: DraftBoard;
  readonly undecided: readonly LeftOut[];
}

function draftDeploy(given: DeployInput, hopeless: ReadonlyMap<string, string> = new Map()): Drafted {
  const input = { ...given, cluster: withFormerIssuers({ ...given, cluster: withRemainingCa(given) }) };
  const { cluster, dead = new Set(), reinstalled, until } = input;
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board, snapshot } = beginBoard(input, contexts);
  const start = decideStart(board, contexts, { ...input, snapshot });
  const isRunning = 'running' in start;
  const held = heldNodes(cluster.nodes, snapshot);
  // All this comes before the first draft, because drafts change the predicted facts.
  const listing = { isRunning, held, removed: namedForRemoval(input), release: input.release };
  const changes = isRunning || 'creators' in start ? listChanges(cluster, board, listing) : [];
  const trusted = isRunning ? snapshot.cluster : undefined;
  const { removals, unsupported, leftOut } = sortChanges(changes, board, { cluster, trusted, dead, reinstalled });
  const account = takeAccount(board, cluster, input, {
    snapshot,
    held,
    changes,
    removals,
    undecided: leftOut,
    hopeless,
  });
  board.enforce(account);
  const planning = planningOf(input, board, start, authorityAt(start, board, contexts, snapshot));
  const standingOf = ({ node }: NodeContext): Standing['is'] => account.standingOf(node.name).is;
  const notes: QuorumNotes = {
    refused: [
      ...(isRunning ? [...refusedCa(given), ...unknownAudiences(input)] : []),
      ...blockedByHolds(cluster, board, held),
    ],
    risks: [...departureWarnings(board, removals, cluster.nodes)],
  };
  const members = isRunning ? expectedMembers(planning, contexts) : [];
  const leaving = departuresOf(board, removals, contexts);
  const concerned = contexts.filter((context) => !['aside', 'held'].includes(standingOf(context)));
  const staying = concerned.filter((context) => !leaving.rejoins.some((rejoin) => rejoin.context === context));
  const changing = concerned.filter((context) => takesTurns(planning, context));
  const isUpgrade = changes.some((change) => change.change === 'version' && change.why === undefined);
  notes.refused.push(...blockedByUntil(planning, isUpgrade), ...unfitRequests(planning, concerned));
  const keys = isRunning ? changedKeys(planning, changing, changes) : [];
  notes.risks.push(...lostAddresses(keys, cluster.wide), ...unclosedNetwork(cluster.wide, trusted));
  planKeepSettings(planning, removals);
  const { unstarted } = planPhases({
    planning: { ...planning, machineKeys: machineKeys(keys) },
    keys,
    cluster,
    contexts,
    concerned,
    held: contexts.filter((context) => standingOf(context) === 'held'),
    staying,
    isRunning,
    isTrial: until !== undefined,
    ...beginningOf(start),
    hosts: knownHosts(snapshot).map(([, facts]) => facts),
    leaving,
    upgrade: isUpgrade ? { rollout: cluster.rollout, backFrom: rollbackIn(changes)?.from } : undefined,
    notes,
  });
  checkManifestCopies(input.snapshot, board.steps(), notes);
  checkQuorum(board.steps(), members, notes);
  return {
    board,
    undecided: leftOut,
    keys: isRunning ? [...keys, ...stepKeys(planning, concerned, input.snapshot)] : keys,
    changes,
    removals,
    unstarted,
    unsupported: [...unsupported, ...notes.refused],
    risks: [...notes.risks, ...board.rule.retried.map(retryWords)],
    ...answerOf(start),
  };
}

const beginningOf = (start: Start): Pick<Deployment, 'creators' | 'founding'> => ({
  creators: 'creators' in start ? start.creators : [],
  founding: 'unfinished' in start ? start : undefined,
});

function answerOf(start: Start): Pick<DeployAnswer, 'unobserved' | 'wayToObserve' | 'onlyFounds'> {
  if ('unobserved' in start) return { unobserved: start.unobserved, wayToObserve: start.way };
  return { unobserved: undefined, ...('unfinished' in start && { onlyFounds: true }) };
}

function authorityAt(
  start: Start,
  board: DraftBoard,
  contexts: readonly NodeContext[],
  snapshot: Snapshot,
): Planning['ca'] {
  if ('unfinished' in start) return readAuthority(board, start.unfinished, snapshot);
  return 'running' in start ? readAuthority(board, contexts, snapshot) : undefined;
}

const namedForRemoval = ({ allowed = [], dead = new Set() }: DeployInput): ReadonlySet<string> =>
  new Set([...dead, ...allowed.flatMap(({ code, node }) => (code === 'remove' && node) || [])]);

function planningOf(input: DeployInput, board: DraftBoard, start: Start, ca: Planning['ca']): Planning {
  const { cluster, artifacts, release, isContent = () => false } = input;
  const { wide } = cluster;
  const restoration = 'creators' in start ? input.restoration : undefined;
  const defaults = restoration?.defaults ?? defaultsFrom(board, start, wide);
  return {
    wide,
    board,
    artifacts,
    release,
    defaults,
    parts: partsOf({ wide, defaults, found: restoration?.network ?? foundNetworkOf(board.peek()) }),
    isContent,
    restoration,
    addonWork: input.addonWork,
    restored: input.restoration,
    ignoredChecks: input.ignoredChecks,
    deletedObjects: deletedObjects(input.left ?? NO_DAMAGE_LEFT),
    ca,
    chain: chainOf(input, ca),
  };
}

/** What planners get for a running cluster, before any draft. Undefined if there is none. */
export function planningOfRunning(given: DeployInput): Planning | undefined {
  const input = { ...given, cluster: withRemainingCa(given) };
  const contexts = input.cluster.nodes.map((node) => contextOf(input.cluster, node));
  const { board, snapshot } = beginBoard(input, contexts);
  const start = decideStart(board, contexts, { ...input, snapshot });
  return 'running' in start ? planningOf(input, board, start, undefined) : undefined;
}

/** A cluster that cannot be observed gets no new defaults, because nothing runs there. */
function defaultsFrom(board: DraftBoard, start: Start, wide: ClusterWide): Features {
  if ('unobserved' in start) return NO_FEATURES;
  const hasOwn = 'running' in start || ('unfinished' in start && appliedSettings(board) !== undefined);
  return hasOwn ? wantedDefaults(board, wide) : ALL_FEATURES;
}

/** The parts of the plan for these machines. It needs only their artifacts. */
export function plannedParts(input: Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>): Parts {
  return partsOf({ wide: input.cluster.wide, defaults: plannedDefaults(input) });
}

export function plannedDefaults({
  cluster,
  restoration,
  ...input
}: Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>): Features {
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board, snapshot } = beginBoard({ ...input, restoration }, contexts);
  return defaultsFrom(board, decideStart(board, contexts, { snapshot, restoration }), cluster.wide);
}

/** Whether the plan for these machines begins a cluster. */
export function plansInit({
  cluster,
  restoration,
  ...input
}: Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>): boolean {
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board, snapshot } = beginBoard({ ...input, restoration }, contexts);
  return 'creators' in decideStart(board, contexts, { snapshot, restoration });
}

/**
 * Whether the plan for these machines first changes the version of etcd. Only then does it need the artifacts for that.
 */
export function plansEtcdBridge({
  cluster,
  release,
  ...input
}: Pick<DeployInput, 'cluster' | 'snapshot' | 'release' | 'restoration'>): boolean {
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board } = beginBoard(input, contexts);
  return contexts.some((context) => needsEtcdBridge(board, context, release));
}

/** The default changes only kubewright's own flannel and the preset of Calico. */
function unclosedNetwork({ network, defaults }: ClusterWide, seen: Snapshot['cluster'] | undefined): readonly string[] {
  if (seen?.state !== 'known' || !['none', 'addon'].includes(network.plugin)) return [];
  if (!withAsked(NO_FEATURES, defaults).has('closed-pod-network')) return [];
  if (recordedFeatures(seen.value).has('closed-pod-network')) return [];
  return [
    'closed-pod-network does not change your own CNI plugin. It neither holds new pods until their NetworkPolicies apply, nor closes the overlay',
  ];
}

/**
 * Lines about what stops working or is lost when nodes leave.
 * Call it before the drafts, because they change the predicted facts.
 */
function departureWarnings(
  board: DraftBoard,
  removals: readonly Removal[],
  nodes: readonly ClusterNode[],
): readonly string[] {
  return removals.flatMap((removal) => [...ofKubeconfigs(board, removal, nodes), ...ofKeys(removal)]);
}

function ofKeys({ node, role, consent, abandoned }: Removal): readonly string[] {
  return consent === 'dead' || abandoned !== undefined ? [keysToRotate(`the old machine of ${node}`, role)] : [];
}

function ofKubeconfigs(board: DraftBoard, { node, role }: Removal, nodes: readonly ClusterNode[]): readonly string[] {
  const old = role === 'control-plane' ? addressOf(board, node) : undefined;
  if (
    old === undefined ||
    nodes.some((each) => each.role === 'control-plane' && each.address.openFor(each.name) === old)
  )
    return [];
  return [
    `kubeconfigs with the address ${old} of ${node} stop working. Get a new one afterwards with kubewright kubeconfig --merge, or --out FILE`,
  ];
}
