import type { ByArchitecture } from '../catalogue/architectures.ts';
import type { Release } from '../catalogue/release.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { bareSnapshot } from '../facts/bare-host.ts';
import type { JoinState } from '../facts/join-state.ts';
import { joinProbes } from '../facts/join-state.ts';
import { CLUSTER_CA } from '../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../facts/probe-request.ts';
import { knownHosts } from '../facts/snapshot.ts';
import type { Snapshot } from '../facts/snapshot.ts';
import { contextOf } from '../model/cluster.ts';
import type { Cluster, ClusterWide, NodeContext } from '../model/cluster.ts';
import { ALL_FEATURES, NO_FEATURES, withAsked } from '../model/features.ts';
import type { Features } from '../model/features.ts';
import { partsOf } from '../parts/parts-of.ts';
import type { Parts } from '../parts/parts-of.ts';
import { laneId } from '../plan/plan.ts';
import { addonSteps, READY_STEP, planAddons, planRevocation, planSettled } from './addons/plan-addons.ts';
import { planKubeProxy } from './addons/plan-kubeadm-addons.ts';
import type { ArtifactRefs } from './artifact-refs.ts';
import type { Change, Unsupported } from './changes/change.ts';
import { sortChanges } from './changes/sort-changes.ts';
import type { LeftOut, Removal } from './changes/departures.ts';
import { defaultsOfCluster } from './changes/cluster-record.ts';
import { listChanges } from './changes/list-changes.ts';
import { checkQuorum, expectedMembers } from './check-quorum.ts';
import { departureWarnings } from './departure-warnings.ts';
import { DEPARTED_STEP, planDeparted } from './plan-departed.ts';
import type { DraftBoard, Drafted, RefusedStep } from './draft-board.ts';
import { planMemberProxies, planProxy, planTidy, proxyStep, tidyStep } from './endpoint.ts';
import { formerServers, planForgottenConnections } from './forget-connections.ts';
import type { FormerServer } from './forget-connections.ts';
import { CA_STEP, PKI_STEP, TOKEN_STEP, initStep, planAuthority, planInit, planSecrets } from './init.ts';
import { joinStep, planJoin, planProof, proveStep } from './join.ts';
import { certificateStep, planAddresses, planCertificate } from './kubelet-certificates.ts';
import { mendSteps, planMending } from './mend-member.ts';
import { patchPaths } from './files/patches.ts';
import { REGISTRY_LIST } from './files/registries.ts';
import { planNodeSettings, planReturn } from './plan-node-settings.ts';
import { imagesStep, planPrepares, prepareStep } from './prepare.ts';
import type { Rejoin } from './moving-control-planes.ts';
import { readAuthority } from './read-authority.ts';
import { areControlPlanesMoving, planBothAddresses, planFinalAddresses } from './moving-control-planes.ts';
import { planRejoins } from './rejoin-nodes.ts';
import type { QuorumNotes } from './remove-node.ts';
import { forgetStep, planDownMembers, planRemoval, planRemovals } from './remove-node.ts';
import type { Restoration } from './restore/restoration.ts';
import { planRestored } from './restore/plan-restored.ts';
import { beginBoard } from './restore/plan-set-aside.ts';
import { restoreProbe } from './restore/unfinished-restore.ts';
import { SETTINGS_STEPS, planSettings } from './settings/plan-settings.ts';
import { planUnstartedMembers } from './unstarted-members.ts';
import type { UnstartedMember } from './unstarted-members.ts';
import { needsEtcdBridge } from './upgrade/needs-etcd-bridge.ts';
import { oldControlPlanes } from './upgrade/old-control-planes.ts';
import { planUpgrade } from './upgrade/plan-upgrade.ts';
import type { Upgrading } from './upgrade/plan-upgrade.ts';
import { offerSavedEtcd } from './save-before-removal.ts';
import type { IsContent, Scene } from './scene.ts';
import { joinStateOf, laneOfNode, traitProbes } from './scene.ts';
import type { DeployPlan } from './step-types.ts';
import { after, finished } from './step-types.ts';
import { upgradeProbe } from '../actions/kinds/kubeadm-upgraded.ts';
import type { Start } from './decide-start.ts';
import { decideStart } from './decide-start.ts';

export interface DeployInput {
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
  /** Nodes that the user has named as reinstalled. Other bare machines are left out. Undefined if the plan is only shown. */
  readonly reinstalled?: ReadonlySet<string> | undefined;
  /** Members of the cluster that were not observed. They get no steps. */
  readonly aside?: ReadonlySet<string>;
  /** The only worker that an upgrade changes. Default: all of them. */
  readonly until?: string | undefined;
  /** A backup that becomes the contents of the cluster. If the machines have a cluster already, the plan is that of any other run. */
  readonly restoration?: Restoration | undefined;
}

export interface DeployAnswer {
  readonly plan: DeployPlan;
  /** Steps that are left out, because something that they rely on could not be observed. */
  readonly refused: readonly RefusedStep[];
  /** Changes that this version does not support. Nothing may run while there are any. */
  readonly unsupported: readonly Unsupported[];
  /** Every difference between the file and the cluster. Empty if the cluster could not be observed. */
  readonly changes: readonly Change[];
  /** Nodes that leave, some of them to join again. The user must allow each by name. */
  readonly removals: readonly Removal[];
  /** etcd members that are removed because their join never finished. */
  readonly unstarted: readonly UnstartedMember[];
  /** Risks that the user should know before the run. */
  readonly risks: readonly string[];
  readonly drafted: Drafted;
  /** Set if the cluster could not be observed but may exist. Nothing may run then. */
  readonly obscured: string | undefined;
}

/** Plans everything that is missing between the machines and the cluster of the file. Pure. */
export function planDeploy(input: DeployInput): DeployAnswer {
  const { board, ...drafted } = draftDeploy(input);
  return { plan: board.plan(input.desired), refused: board.refused(), drafted: board.drafted(), ...drafted };
}

/** Facts that decide whether there is a cluster. */
const startProbes: readonly ProbeRequest[] = [
  ...joinProbes,
  ...traitProbes,
  restoreProbe,
  upgradeProbe,
  { probe: 'file', path: CLUSTER_CA, text: true },
  { probe: 'file', path: REGISTRY_LIST, text: true },
  ...patchPaths.map((path) => ({ probe: 'file', path, text: true }) as const),
];

/** The probes that the planner needs on every host. It finds them by planning for machines without any software, because no goal is met there. */
export function deployProbes({ cluster, ...input }: Omit<DeployInput, 'snapshot'>): readonly ProbeRequest[] {
  const nodes = twoOfEachSort(cluster.nodes);
  const lanes = nodes.map(({ name }) => laneId(name));
  const { board } = draftDeploy({ ...input, cluster: { ...cluster, nodes }, snapshot: bareSnapshot(lanes, startProbes) });
  return [...board.probes(), ...startProbes];
}

/** Two nodes of each sort, so that one joins another. A thousand similar workers need the same probes. */
function twoOfEachSort(nodes: Cluster['nodes']): Cluster['nodes'] {
  const seen = new Map<string, number>();
  return nodes.filter(({ name, role, labels, taints, args }) => {
    const given = [Object.keys(labels.openFor(name)), taints.openFor(name), ...Object.values(args.openFor(name))].map(({ length }) => length > 0);
    const sort = `${role} ${given.join(' ')}`;
    const count = (seen.get(sort) ?? 0) + 1;
    seen.set(sort, count);
    return count <= 2;
  });
}

interface Draft extends Pick<DeployAnswer, 'risks' | 'obscured' | 'changes' | 'unsupported' | 'removals' | 'unstarted'> {
  readonly board: DraftBoard;
}

function draftDeploy(input: DeployInput): Draft {
  const { cluster, dead = new Set(), reinstalled, aside = new Set(), until } = input;
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board, snapshot } = beginBoard(input, contexts);
  const start = decideStart(board, contexts, { ...input, snapshot });
  const ca = 'living' in start ? readAuthority(board, contexts, snapshot) : undefined;
  const scene = sceneOf(input, board, start, ca);
  // This comes before all drafts, because drafts change the predicted facts.
  const changes = 'obscured' in start ? [] : listChanges(cluster, board, { isRunning: 'living' in start });
  const sorted = sortChanges(changes, board, { cluster, trusted: 'living' in start ? snapshot.cluster : undefined, dead, reinstalled });
  leaveOut(board, sorted.leftOut, changes);
  const notes: QuorumNotes = { refused: [], risks: [...departureWarnings(board, sorted.removals, cluster.nodes)] };
  const members = 'living' in start ? expectedMembers(board, contexts) : [];
  const unstarted = 'living' in start ? planUnstartedMembers(scene, contexts, sorted.removals) : [];
  const leaving = { ...departuresOf(sorted.removals, contexts), servers: formerServers(board, sorted.removals), unstarted, notes };
  const down = sorted.removals.filter(({ isDown }) => isDown);
  const saveEtcd = (): void => offerSavedEtcd(scene, contexts.filter(isControlPlane), { removals: sorted.removals, notes });
  // Members that are down leave before the preparations, all others after them.
  if (down.length > 0) saveEtcd();
  planDownMembers(board, down, notes);
  if ('living' in start) planDeparted(board, sorted.removals, cluster.nodes);
  for (const removal of leaving.dead) planRemoval(board, removal, { needs: after(DEPARTED_STEP), notes });
  const concerned = contexts.filter(({ node }) => !aside.has(node.name));
  const staying = concerned.filter((context) => !leaving.rejoins.some((rejoin) => rejoin.context === context));
  planPrepares(scene, staying);
  if (down.length === 0) saveEtcd();
  if ('obscured' in start) return { board, changes, ...sorted, unstarted, risks: [], obscured: start.obscured };
  const hosts = knownHosts(snapshot).map(([, facts]) => facts);
  planMembership(scene, { contexts, concerned }, { start, hosts, leaving, upgrade: upgradeIn(changes, { rollout: cluster.rollout, until }) });
  checkQuorum(board.steps(), members, notes);
  return { board, changes, ...sorted, unstarted, unsupported: [...sorted.unsupported, ...notes.refused], risks: notes.risks, obscured: undefined };
}

/** Refuses the steps of nodes that kubewright cannot repair, or that wait for a decision of the user. */
function leaveOut(board: DraftBoard, waiting: readonly LeftOut[], changes: readonly Change[]): void {
  for (const { node, leftOut } of waiting) board.refuse(prepareStep(node), laneId(node), leftOut);
  for (const change of changes) if (change.change === 'strange' && change.isMember) board.refuse(prepareStep(change.node), laneId(change.node), change.why);
}

function upgradeIn(changes: readonly Change[], how: NonNullable<Beginning['upgrade']>): Beginning['upgrade'] {
  return changes.some((change) => change.change === 'version' && change.why === undefined) ? how : undefined;
}

function sceneOf({ cluster: { wide }, artifacts, release, isContent = () => false, restoration: wanted }: DeployInput, board: DraftBoard, start: Start, ca: Scene['ca']): Scene {
  const restoration = 'init' in start ? wanted : undefined;
  const defaults = restoration?.defaults ?? defaultsFrom(board, start, wide);
  return { wide, board, artifacts, release, defaults, parts: partsOf({ wide, defaults }), ca, isContent, restoration };
}

/** Nodes that leave, grouped by the way they leave. */
interface Leaving {
  readonly dead: readonly Removal[];
  readonly rejoins: readonly Rejoin[];
  readonly forGood: readonly Removal[];
  readonly servers: readonly FormerServer[];
  readonly unstarted: readonly UnstartedMember[];
  readonly notes: QuorumNotes;
}

function departuresOf(removals: readonly Removal[], contexts: readonly NodeContext[]): Omit<Leaving, 'servers' | 'unstarted' | 'notes'> {
  const rejoins = removals.flatMap((removal) => contexts.filter(({ node }) => node.name === removal.successor).map((context) => ({ removal, context })));
  return {
    dead: removals.filter(({ consent }) => consent === 'dead'),
    rejoins,
    forGood: removals.filter(({ consent }) => consent === 'remove'),
  };
}

/** A cluster that cannot be observed gets no new defaults, because nothing runs there. */
function defaultsFrom(board: DraftBoard, start: Start, { defaults }: Pick<ClusterWide, 'defaults'>): Features {
  if ('living' in start) return withAsked(defaultsOfCluster(board), defaults);
  return 'init' in start ? ALL_FEATURES : NO_FEATURES;
}

/** The parts of the plan for these machines. It needs only their artifacts. */
export function plannedParts({ cluster, restoration, ...input }: Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>): Parts {
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board, snapshot } = beginBoard({ ...input, restoration }, contexts);
  return partsOf({ wide: cluster.wide, defaults: defaultsFrom(board, decideStart(board, contexts, { snapshot, restoration }), cluster.wide) });
}

/** Whether the plan for these machines first changes the version of etcd. Only then does it need the artifacts for that. */
export function plansEtcdBridge({ cluster, release, ...input }: Pick<DeployInput, 'cluster' | 'snapshot' | 'release' | 'restoration'>): boolean {
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const { board } = beginBoard(input, contexts);
  return contexts.some((context) => needsEtcdBridge(board, context, release));
}

interface Beginning {
  readonly start: Exclude<Start, { obscured: string }>;
  readonly hosts: readonly HostFacts[];
  readonly leaving: Leaving;
  /** Set if a part of the cluster has another version than the file. */
  readonly upgrade: Pick<Upgrading, 'rollout' | 'until'> | undefined;
}

/** Nodes, grouped by their membership in the cluster. */
interface Standing {
  readonly members: readonly NodeContext[];
  readonly joining: readonly NodeContext[];
  /** Nodes that could not be observed, members or not. Only their own steps are refused. */
  readonly unseen: readonly NodeContext[];
}

function standingOf(scene: Scene, contexts: readonly NodeContext[]): Standing {
  const states = contexts.map((context) => ({ context, state: joinStateOf(scene, context) }));
  const of = (...wanted: readonly JoinState[]) => states.filter(({ state }) => wanted.includes(state)).map(({ context }) => context);
  return { members: of('joined'), joining: of('absent', 'partial'), unseen: of('unknown', 'foreign') };
}

const isControlPlane = ({ node }: NodeContext): boolean => node.role === 'control-plane';
const namesOf = (contexts: readonly NodeContext[]): readonly string[] => contexts.map(({ node }) => node.name);

interface Nodes {
  /** All nodes of the file. */
  readonly contexts: readonly NodeContext[];
  /** Nodes that get steps. */
  readonly concerned: readonly NodeContext[];
}

function planMembership(scene: Scene, { contexts, concerned }: Nodes, { start, hosts, leaving, upgrade: upgrading }: Beginning): void {
  const names = namesOf(concerned);
  const begun = 'init' in start ? [start.init] : [];
  for (const context of begun) planInit(scene, context, hosts);
  const { rejoins } = leaving;
  const standing = standingOf(
    scene,
    concerned.filter((context) => !begun.includes(context) && !rejoins.some((rejoin) => rejoin.context === context)),
  );
  const inits = namesOf(begun).map(initStep);
  // Steps that use the API need the endpoint on the control plane where they run.
  const api = [...inits, ...namesOf([...begun, ...standing.members].filter(isControlPlane)).map(proxyStep)];
  if (begun.length + standing.joining.length + rejoins.length > 0) planAuthority(scene, begun[0]);
  planMemberProxies(scene, standing.members, { hasDrains: leaving.forGood.length > 0 });
  for (const context of standing.members) planMending(scene, context);
  for (const context of begun) planBegun(scene, context, api);
  planKubeProxy(scene, hosts, after(...api));
  planAddons(scene, contexts, { api: after(...api), images: finished(...namesOf(standing.members).map(imagesStep)) });
  planAddresses(scene, contexts, after(...api));
  // Nodes that join take over the shared settings, so these must first work on the existing nodes. Nodes that leave and join again get their settings when they join.
  const again = new Set(leaving.rejoins.map(({ context }) => context));
  const staying = concerned.filter((context) => !again.has(context));
  const restarts = planSettings(scene, staying, after(...api));
  // This comes before all removals, because they change the predicted facts.
  const moving = { areMoving: areControlPlanesMoving(scene, standing.members, rejoins), both: planBothAddresses(scene, rejoins) };
  // Nodes that join get the new version, which no node may have before the control planes. kubeadm upgrades only while all control planes are Ready, so dead ones leave first.
  const forgotten = leaving.dead.map(({ node }) => forgetStep(node));
  const old = upgrading === undefined ? [] : oldControlPlanes(scene, [...leaving.forGood, ...rejoins.map(({ removal }) => removal)]);
  const retire = (last: readonly string[]): readonly string[] => {
    planRemovals(scene.board, { notes: leaving.notes, forGood: old }, [...plannedSteps(scene.board, namesOf(standing.members)), ...last]);
    return old.map(({ node }) => forgetStep(node));
  };
  const upgrade =
    upgrading === undefined ? [] : planUpgrade(scene, staying, { ...upgrading, retire, before: after(...api, ...restarts, ...SETTINGS_STEPS, ...forgotten, ...moving.both) });
  planJoins(scene, standing, { begun, api, leaving, upgrade, restarts, moving });
  planFinalAddresses(scene, concerned, after(...plannedSteps(scene.board, names)));
  for (const context of concerned) planNodeSettings(scene, context, after(...api));
  for (const context of concerned) planReturn(scene, context, after(...api));
  for (const context of concerned) planTidy(scene, context);
  for (const context of concerned) planCertificate(scene, context, after(...addonSteps()));
  const forGood = leaving.forGood.filter((removal) => !old.includes(removal));
  planRemovals(scene.board, { notes: leaving.notes, members: namesOf([...standing.members, ...standing.unseen]), forGood }, [...plannedSteps(scene.board, names), ...upgrade]);
  planForgottenConnections(scene, { contexts, members: standing.members }, leaving.servers);
  // DaemonSets wait for the pods of a node until its object is deleted.
  const settled = [
    ...upgrade,
    ...names.flatMap((name) => [...mendSteps(name), joinStep(name), proveStep(name)]),
    ...[...leaving.dead, ...leaving.forGood].map(({ node }) => forgetStep(node)),
  ];
  planSettled(scene, names, after(...settled), { isUpgrade: upgrading !== undefined });
  planRestored(scene, concerned.filter(isControlPlane), [...settled, ...names.map(certificateStep), READY_STEP]);
  planRevocation(scene, [...(begun.length === 0 ? [TOKEN_STEP] : inits), ...names.map(joinStep)]);
}

/** The steps of these nodes up to their join, without refused ones. So a machine that cannot be reached does not block others. */
function plannedSteps(board: DraftBoard, names: readonly string[]): readonly string[] {
  const refused = new Set(board.refused().map(({ id }) => id));
  return names.flatMap((name) => [prepareStep(name), proxyStep(name), joinStep(name), proveStep(name)]).filter((step) => !refused.has(step));
}

function planBegun(scene: Scene, context: NodeContext, api: readonly string[]): void {
  const init = initStep(context.node.name);
  planProxy(scene, context, after(CA_STEP, init));
  if (scene.board.has(init)) planProof(scene, context, api);
}

const memberProofStep = (node: string): string => `${node}/prove-member`;

interface Joins {
  readonly begun: readonly NodeContext[];
  readonly api: readonly string[];
  readonly leaving: Leaving;
  /** Steps of an upgrade. */
  readonly upgrade: readonly string[];
  /** Steps that restart something for new settings or certificates. */
  readonly restarts: readonly string[];
  /** Whether control planes get other addresses, and the steps that let etcd connect from both. */
  readonly moving: { readonly areMoving: boolean; readonly both: readonly string[] };
}

/** Control planes join one after another, because etcd takes one learner at a time. Workers join in parallel as soon as the API answers. */
function planJoins(scene: Scene, { members, joining, unseen }: Standing, { begun, api, leaving, upgrade, restarts, moving: { areMoving, both } }: Joins): void {
  const controlPlanes = joining.filter(isControlPlane);
  const again = leaving.rejoins.map(({ context }) => context);
  for (const context of joining) planProxy(scene, context, after(CA_STEP));
  if (joining.length + again.length > 0) planSecrets(scene, { begun: begun[0], pki: [...joining, ...again].some(isControlPlane) }, api);
  // An earlier run may have died between a join and its proof. Then nothing more joins before that proof.
  const unproven = [...controlPlanes, ...again.filter(isControlPlane)].length === 0 ? [] : members.filter(isControlPlane);
  for (const context of unproven) {
    // The proof occupies the node, and would wait for the files that this step removes.
    planTidy(scene, context);
    planProof(scene, context, [proxyStep(context.node.name), tidyStep(context.node.name)], memberProofStep(context.node.name));
  }
  const gone = leaving.unstarted.map(({ step }) => step);
  let before: readonly string[] = [...both, ...upgrade, ...api, ...gone, ...restarts, ...namesOf(begun).map(proveStep), ...namesOf(unproven).map(memberProofStep)];
  for (const context of controlPlanes) {
    planJoin(scene, context, { needs: after(TOKEN_STEP, CA_STEP, PKI_STEP, ...SETTINGS_STEPS, ...before), api, areMoving });
    before = [joinStep(context.node.name), proveStep(context.node.name)];
  }
  for (const context of joining.filter((other) => !isControlPlane(other)))
    planJoin(scene, context, { needs: after(TOKEN_STEP, CA_STEP, ...SETTINGS_STEPS, ...upgrade, ...api), api });
  for (const context of unseen) {
    const prepare = prepareStep(context.node.name);
    if (scene.board.isRefused(prepare)) scene.board.refuseWith(joinStep(context.node.name), laneOfNode(context), prepare);
    else scene.board.refuse(joinStep(context.node.name), laneOfNode(context), 'could not check whether it has joined');
  }
  const first = [...before, ...SETTINGS_STEPS, ...plannedSteps(scene.board, namesOf([...members, ...joining]))];
  // A drain waits for the labels of new nodes.
  if (again.length > 0) for (const context of [...members, ...joining]) planNodeSettings(scene, context, after(...api));
  planRejoins(scene, leaving.rejoins, { before: first, api, members: namesOf([...members, ...unseen]), notes: leaving.notes, areMoving });
}
