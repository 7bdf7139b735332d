import type { Action } from '../../../actions/action.ts';
import { termsOf } from '../../../actions/kinds/issue-shell.ts';
import { CA_FILES, caRotationProbes, newCaFile, type TrustState } from '../../../facts/ca-rotation.ts';
import { otherWorkersIn } from '../../../facts/decisions/node-owners.ts';
import { joinProbes } from '../../../facts/join-state.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { API_SERVER_PORT, type Cluster, type NodeContext } from '../../../model/cluster.ts';
import { slotId, type Planned, type Slot } from '../../../plan/plan.ts';
import { DraftBoard } from '../../../planners/board/draft-board.ts';
import { after, type StepHandle } from '../../../planners/board/step-handle.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan, type Draft } from '../../../planners/board/step-types.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { drainDraft } from '../../../planners/drains/drain-drafts.ts';
import type { RotationObstacle } from '../../../planners/encryption/rotation-obstacle.ts';
import { API_PROXY_CA, API_PROXY_UNIT } from '../../../planners/files/api-proxy.ts';
import { keepingPods, oneWorkerFirst } from '../../../planners/machine/keeping-pods.ts';
import { hostIdOfNode, servingNodes } from '../../../planners/planning/planning.ts';
import { componentsToRestart, renewalProofs } from '../../../planners/settings/plan-certificate-renewal.ts';
import { servingProof } from '../../../planners/settings/plan-components.ts';
import { RETIRED_CAS_ENTRY } from '../../../facts/retired-cas.ts';
import { caStandings, type CaStanding } from './ca-standing.ts';
import { planKubeletCertificates, servesWithCa } from './kubelet-cas.ts';
import { restartOf, type Exceptions } from './whole-cluster.ts';
import { CA_CHAIN } from '../../../model/ca-chain.ts';
import { COMPANY_CA_SLOTS } from '../../../planners/nodes/company-ca.ts';
import { nextCa, type IssuersIn, type NextCa } from './next-ca.ts';

export interface CaRotationInput extends Exceptions {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
  /** Workloads that may use the API, as `namespace/Kind/name`. */
  readonly apiClients: readonly string[];
  /** Ends when every node trusts the new CAs too. */
  readonly onlyPrepares: boolean;
}

export type CaRotationAnswer =
  | {
      readonly plan: DeployPlan;
      readonly isBegun: boolean;
      /** New kubeconfigs already work with the new CAs. */
      readonly isPrepared: boolean;
      readonly needsApply: boolean;
    }
  | { readonly obstacle: RotationObstacle };

/** Probes for every node. */
export const caRotationLook: readonly ProbeRequest[] = [
  ...joinProbes,
  ...caRotationProbes(API_PROXY_CA),
  ...CONTROL_PLANE_COMPONENTS.map(
    (component) => ({ probe: 'file', path: manifestPath(component), text: true }) as const,
  ),
];

type Round = Exclude<TrustState, 'old'>;

/** Words for the steps of a round, after the name of a node. */
const ROUNDS: Readonly<Record<Round, { readonly id: string; readonly title: string }>> = {
  both: { id: 'trust-new-ca', title: 'trust the new CAs too' },
  issued: { id: 'new-certificates', title: 'issue the certificates of the control plane with the new CAs' },
  new: { id: 'forget-old-ca', title: 'trust only the new CAs' },
};

const LAST_STATE = 'new';

/**
 * Plans new CAs for the cluster, for etcd and for the front proxy, or finishes what an earlier run started.
 * Every round changes all nodes. The next one starts only when every node was proven to work with it. Pure.
 */
export function planCaRotation({
  cluster,
  desired,
  snapshot,
  apiClients,
  onlyPrepares,
  ...exceptions
}: CaRotationInput): CaRotationAnswer {
  const board = new DraftBoard(snapshot, 'the command rejects a cluster with a node that is down');
  const found = caStandings(board, cluster, exceptions);
  if ('obstacle' in found) return found;
  const { standings } = found;
  const next = nextCa({ cluster, snapshot, ...exceptions }, standings);
  if ('obstacle' in next) return next;
  const { issuersIn, needsApply, retired } = next;
  const isGiven = cluster.wide.companyCa !== undefined;
  const planning: RotationPlanning = { board, standings, apiClients, exceptions, issuersIn, isGiven, retired };
  if (!onlyPrepares) drainOtherWorkers(board, cluster);
  const trusting = planTrust(planning);
  const issued = onlyPrepares ? [] : planIssue(planning, trusting);
  if (!onlyPrepares)
    planEnd(
      planning,
      issued.length > 0 || isPast(planning, [LAST_STATE])
        ? issued
        : [casProof(board, standings, { state: 'issued', before: [] })],
    );
  const isPrepared = standings.filter(isControlPlane).every(({ hasLogin }) => hasLogin);
  return { plan: board.plan(desired), isBegun: standings.some(({ hasNew }) => hasNew), isPrepared, needsApply };
}

/**
 * Workers that others have joined lose the cluster, so all later steps wait until their pods have moved.
 * They stay cordoned. Each has a step of its own, because any may vanish.
 */
function drainOtherWorkers(board: DraftBoard, cluster: Cluster): void {
  const turns = new Turns(board);
  for (const { name: node, isReady } of otherWorkersIn({ cluster: board.peek() }, cluster))
    if (isReady) turns.add(drainDraft(cluster.wide, { id: `${node}/drain`, node, stays: true, mayVanish: true }));
  board.hold(turns.needs());
}

interface RotationPlanning {
  readonly board: DraftBoard;
  readonly standings: readonly CaStanding[];
  readonly apiClients: readonly string[];
  readonly exceptions: Exceptions;
  readonly issuersIn: IssuersIn;
  /** The new CA of the cluster is the user's intermediate. */
  readonly isGiven: boolean;
  readonly retired: NextCa['retired'];
}

/** The field of actions that compare what pods get with a file. */
const chainIn = ({ issuersIn }: RotationPlanning, chain: string): { readonly chain?: string } =>
  issuersIn('both').issuers === undefined ? {} : { chain };

const isControlPlane = ({ context }: CaStanding): boolean => context.node.role === 'control-plane';
const needs = (states: readonly TrustState[], again: TrustState) => (each: CaStanding) =>
  states.includes(each.state) || (each.state === again && each.isRestarting);
/** Whether this round or a later one has changed anything. */
const isPast = ({ standings }: RotationPlanning, states: readonly TrustState[]): boolean =>
  standings.some(({ state }) => states.includes(state));

/**
 * First round. Programs that read the CA only once restart at its end,
 * because the next round shows them certificates of the new CA.
 */
function planTrust(planning: RotationPlanning): readonly StepHandle[] {
  const { board, standings, apiClients } = planning;
  const late = standings.filter(needs(['old'], 'both'));
  if (
    late.length === 0 &&
    (isPast(planning, ['issued', 'new']) ||
      standings.some(({ isKubeletIssued }) => isKubeletIssued) ||
      standings.every(({ hasLogin }) => hasLogin))
  )
    return [];
  const before = late.length === 0 ? [] : planNewCas(planning);
  const trusting = planRound(planning, { round: 'both', nodes: late, before });
  const published = planPublished(planning, 'cluster/new-ca-published', { isLast: false, before: trusting });
  const updated = standings.map(({ context }) =>
    board.addMeans({
      id: `${context.node.name}/pods-trust-new-ca`,
      title: 'wait until pods have the new CA',
      on: { hostId: hostIdOfNode(context) },
      needs: after(published),
      actions: [means({ kind: 'pod-cas', node: context.node.name, ...chainIn(planning, API_PROXY_CA) })],
    }),
  );
  const restart: Draft = {
    id: 'cluster/api-clients',
    title: 'restart programs that read the CA only once',
    on: { anyOf: CONTROL_PLANES },
    needs: after(published),
    actions: [restartOf(apiClients, oldCaOf(planning), planning.exceptions)],
  };
  const restarted = apiClients.length > 0 ? [board.addMeans(restart)] : [];
  return planLogins(planning, casProof(board, standings, { state: 'both', before: [...updated, ...restarted] }));
}

/** The last steps of the first round. They show that it has ended. */
function planLogins({ board, standings }: RotationPlanning, before: StepHandle): readonly StepHandle[] {
  return standings.filter(isControlPlane).map(({ context }) =>
    board.addMeans({
      id: `${context.node.name}/admin-login`,
      title: 'issue admin.conf with the new CA',
      on: { hostId: hostIdOfNode(context) },
      needs: after(before),
      actions: [means({ kind: 'admin-login', node: context.node.name, terms: termsOf(context) })],
    }),
  );
}

/** The same in every run until the CAs are replaced. */
const oldCaOf = ({ standings }: RotationPlanning): string => `CA after ${standings[0]?.old ?? ''}`;

const secretWords = (file: string): string => `${file.endsWith('.key') ? 'key' : 'certificate'} of the new CA ${file}`;
const slotOf = (file: string): Slot<'text'> => ({
  slot: slotId(`new-ca/${file}`),
  type: 'text',
  secret: file.endsWith('.key'),
  shown: secretWords(file),
});
const NEW_FILES = CA_FILES.flatMap((name) => [`${name}.crt`, `${name}.key`]);

/**
 * The new CAs are stored on one control plane first.
 * If a run dies before it has sent them to others, the next one finds them there.
 */
function planNewCas({ board, standings, isGiven }: RotationPlanning): readonly StepHandle[] {
  const controlPlanes = standings.filter(isControlPlane);
  const holder = controlPlanes.find(({ hasNew }) => hasNew) ?? controlPlanes[0];
  if (holder === undefined) return [];
  const step = board.addMeans({
    id: 'cluster/new-ca',
    title: holder.hasNew ? 'read the new CAs' : 'make new CAs',
    on: { hostId: hostIdOfNode(holder.context) },
    actions: [
      means({ kind: 'new-cas', ...(isGiven && !holder.hasNew && { given: COMPANY_CA_SLOTS }) }),
      means({
        kind: 'read-files',
        title: 'the new CAs',
        files: NEW_FILES.map((file) => ({ path: newCaFile(file), slot: slotOf(file) })),
      }),
    ],
  });
  return [step];
}

interface RoundWish {
  readonly round: Round;
  readonly nodes: readonly CaStanding[];
  readonly before: readonly StepHandle[];
}

/**
 * Drafts a round: control planes one after another while the others serve, then all workers.
 * Returns the steps that the rest must wait for.
 */
function planRound(planning: RotationPlanning, { round, nodes, before }: RoundWish): readonly StepHandle[] {
  const { board, standings } = planning;
  const { id, title } = ROUNDS[round];
  const controlPlanes = standings.filter(isControlPlane).map(({ context }) => context);
  const turns = new Turns(board, { needs: after(...before), controlPlanes: servingNodes(controlPlanes) });
  const draftOn = (context: NodeContext, actions: Draft['actions']): Draft => ({
    id: `${context.node.name}/${id}`,
    title,
    on: { hostId: hostIdOfNode(context) },
    actions,
  });
  for (const { context } of nodes.filter(isControlPlane))
    turns.addMeans(draftOn(context, controlPlaneActions(planning, context, round)));
  const workers = round === 'issued' ? [] : nodes.filter((each) => !isControlPlane(each));
  const given = round === 'both' ? slotOf('ca.crt') : undefined;
  const plan = ({ context }: CaStanding, own: Turns): void =>
    void own.addMeans(draftOn(context, kubeletActions(planning, context, round, given)));
  if (round === 'both') oneWorkerFirst(turns, workers, plan);
  else turns.inBatches(workers, workers.length, plan);
  return turns.needs().map(({ step }) => step);
}

function controlPlaneActions(
  planning: RotationPlanning,
  context: NodeContext,
  round: Round,
): readonly Planned<Action>[] {
  const { board, issuersIn } = planning;
  const given = round === 'both' ? NEW_FILES.map((file) => ({ file, slot: slotOf(file) })) : [];
  const components = componentsToRestart(board, context);
  const terms = termsOf(context);
  const change = means({
    kind: 'control-plane-cas',
    node: context.node.name,
    terms,
    state: round,
    components,
    given,
    ...issuersIn(round),
  });
  if (round === 'issued') return [change, ...renewalProofs(board, context)];
  return [change, servingProof(context), ...kubeletActions(planning, context, round)];
}

/** A kubelet that ends pods does so at its first restart. */
function kubeletActions(
  { issuersIn }: RotationPlanning,
  { node }: NodeContext,
  state: Round,
  given?: Slot<'text'>,
): readonly Planned<Action>[] {
  const restart = [
    means({
      kind: 'kubelet-cas',
      node: node.name,
      state,
      proxy: { unit: API_PROXY_UNIT, ca: API_PROXY_CA },
      ...(given !== undefined && { given }),
      ...issuersIn(state),
    }),
  ];
  return state === 'both' ? keepingPods(node.name, restart) : restart;
}

/** Second round. Kubelets come after all control planes, so that any control plane can sign for them. */
function planIssue(planning: RotationPlanning, before: readonly StepHandle[]): readonly StepHandle[] {
  const { board, standings, issuersIn } = planning;
  const controlPlanes = standings.filter((each) => isControlPlane(each) && needs(['old', 'both'], 'issued')(each));
  const kubelets = standings.filter(({ isKubeletIssued, state }) => !isKubeletIssued && state !== LAST_STATE);
  if (controlPlanes.length + kubelets.length === 0) return before;
  const issued = planRound(planning, { round: 'issued', nodes: controlPlanes, before });
  const steps = planKubeletCertificates(board, {
    kubelets: kubelets.map(({ context }) => context),
    before: issued,
    issuersIn,
  });
  return [casProof(board, standings, { state: 'issued', before: [...issued, ...steps] })];
}

/** Third round. */
function planEnd(planning: RotationPlanning, before: readonly StepHandle[]): void {
  const { board, standings } = planning;
  const late = standings.filter(needs(['old', 'both', 'issued'], LAST_STATE));
  const forgotten = planRound(planning, {
    round: LAST_STATE,
    nodes: late,
    before: [...before, ...planRetired(planning, before)],
  });
  const published = planPublished(planning, 'cluster/old-ca-gone', { isLast: true, before: forgotten });
  const proven = casProof(board, standings, { state: LAST_STATE, before: [published] });
  for (const { context } of standings) {
    const { name } = context.node;
    board.addMeans({
      id: `${name}/ca-rotation-ended`,
      title: 'remove the files of the rotation',
      on: { hostId: hostIdOfNode(context) },
      needs: after(proven),
      actions: [means({ kind: 'ca-rotation-ended', node: name })],
    });
  }
}

/** Comes before the third round, after which no node has the old CA. */
function planRetired({ board, retired }: RotationPlanning, before: readonly StepHandle[]): readonly StepHandle[] {
  if (retired === undefined) return [];
  const step = board.add({
    id: 'cluster/old-ca-retired',
    title: 'record that the old CA must not be trusted again',
    on: { anyOf: CONTROL_PLANES },
    needs: after(...before),
    actions: [goal({ kind: 'entry-recorded', entry: RETIRED_CAS_ENTRY, text: retired.join(' ') })],
  });
  return [step];
}

function planPublished(
  planning: RotationPlanning,
  id: string,
  { isLast, before }: { readonly isLast: boolean; readonly before: readonly StepHandle[] },
): StepHandle {
  return planning.board.addMeans({
    id,
    title: isLast ? 'remove the old CAs from the cluster' : 'publish the new CA in the cluster',
    on: { anyOf: CONTROL_PLANES },
    needs: after(...before),
    actions: [means({ kind: 'published-cas', isLast, ...chainIn(planning, CA_CHAIN) })],
  });
}

const KUBELET_PORT = 10_250;
const READY_SECONDS = 300;

const STEPS = {
  both: { id: 'cluster/new-ca-proven', title: 'check that every node trusts the new CA' },
  issued: { id: 'cluster/new-certificates-proven', title: 'check that every node uses its new certificates' },
  new: { id: 'cluster/old-ca-unused', title: 'check that every node works without the old CA' },
} as const;

/** Drafts the proof that every node has this state. The next round needs it. */
function casProof(
  board: DraftBoard,
  standings: readonly CaStanding[],
  { state, before }: { readonly state: Exclude<TrustState, 'old'>; readonly before: readonly StepHandle[] },
): StepHandle {
  const { id, title } = STEPS[state];
  const nodes = standings.map(({ context }) => ({
    context,
    name: context.node.name,
    address: context.node.address.openFor(context.node.name),
  }));
  const apiServers = nodes
    .filter(({ context }) => context.node.role === 'control-plane')
    .map(({ address }) => ({ url: `https://${address}:${API_SERVER_PORT}` }));
  const kubelets = nodes.map(({ context, name, address }) => ({
    node: name,
    url: `https://${address}:${KUBELET_PORT}`,
    ...(!servesWithCa(board, context) && { isSelfSigned: true as const }),
  }));
  return board.addMeans({
    id,
    title,
    on: { anyOf: CONTROL_PLANES },
    needs: after(...before),
    actions: [
      means({ kind: 'nodes-ready', nodes: nodes.map(({ name }) => name), deadlineSeconds: READY_SECONDS }),
      means({ kind: 'cas-proven', state, apiServers, kubelets }),
    ],
  });
}
