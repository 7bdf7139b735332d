import type { ComponentHealth } from '../../../actions/kinds/component-running.ts';
import { joinProbes } from '../../../facts/join-state.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { Cluster, NodeContext } from '../../../model/cluster.ts';
import { slotId, type Slot } from '../../../plan/plan.ts';
import { DraftBoard } from '../../../planners/board/draft-board.ts';
import { after, type StepHandle } from '../../../planners/board/step-handle.ts';
import { CONTROL_PLANES, means, type DeployPlan } from '../../../planners/board/step-types.ts';
import { Turns } from '../../../planners/board/turns.ts';
import type { RotationObstacle } from '../../../planners/encryption/rotation-obstacle.ts';
import { keepingPods, oneWorkerFirst } from '../../../planners/machine/keeping-pods.ts';
import { apiServerOf, hostIdOfNode, isControlPlane, servingNodes } from '../../../planners/planning/planning.ts';
import { componentsToRestart } from '../../../planners/settings/plan-certificate-renewal.ts';
import { podsProof, servingProof } from '../../../planners/settings/plan-components.ts';
import { keyIdsOf, NEW_SA_KEY, NEW_SA_PUBLIC_KEY, saKeyProbes, type SaKeyState } from '../facts/sa-keys.ts';
import { saKeyStandings, type SaKeyStanding } from './sa-key-standing.ts';
import { restartOf, wholeCluster, type Exceptions } from './whole-cluster.ts';

/** Where a run ends. With `both`, all API servers accept the new key. With `signing`, they also sign with it. */
export type SaKeyGoal = Exclude<SaKeyState, 'old'>;

export interface SaKeyRotationInput extends Exceptions {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
  /** Workloads that may use the API, as `namespace/Kind/name`. */
  readonly apiClients: readonly string[];
  readonly until: SaKeyGoal;
}

export interface SaKeyRotation {
  readonly plan: DeployPlan;
  readonly isBegun: boolean;
  /** Tokens of pods are valid for a year, so programs must restart before old ones are rejected. */
  readonly restartsClients: boolean;
}

/** Probes for every node. */
export const saKeyRotationLook: readonly ProbeRequest[] = [
  ...joinProbes,
  ...saKeyProbes,
  ...(['kube-apiserver', 'kube-controller-manager'] as const).map(
    (component) => ({ probe: 'file', path: manifestPath(component), text: true }) as const,
  ),
];

const ROUNDS: Readonly<
  Record<SaKeyGoal, { readonly id: string; readonly title: string; readonly proof: string; readonly check: string }>
> = {
  both: {
    id: 'accept-new-key',
    title: 'accept tokens of the new key too',
    proof: 'cluster/new-key-accepted',
    check: 'check that every API server accepts the new key',
  },
  signing: {
    id: 'sign-with-new-key',
    title: 'sign tokens with the new key',
    proof: 'cluster/new-key-signs',
    check: 'check that every API server signs with the new key',
  },
  new: {
    id: 'reject-old-key',
    title: 'accept only tokens of the new key',
    proof: 'cluster/old-key-rejected',
    check: 'check that no API server accepts the old key',
  },
};

const slotOf = (file: string, shown: string, secret: boolean): Slot<'text'> => ({
  slot: slotId(`new-sa-key/${file}`),
  type: 'text',
  secret,
  shown,
});
const NEXT = {
  key: slotOf('key', 'new key for service account tokens', true),
  publicKey: slotOf('pub', 'its public half', false),
};

interface KeyPlanning {
  readonly board: DraftBoard;
  readonly standings: readonly SaKeyStanding[];
  readonly nodes: readonly NodeContext[];
  readonly apiClients: readonly string[];
  readonly until: SaKeyGoal;
  readonly exceptions: Exceptions;
}

/**
 * Plans a new key for service account tokens, or finishes what an earlier run started. Every round changes all control
 * planes, one after another. The next one starts only when every API server was proven to work with it. Pure.
 */
export function planSaKeyRotation({
  cluster,
  desired,
  snapshot,
  apiClients,
  until,
  ...exceptions
}: SaKeyRotationInput): SaKeyRotation | { readonly obstacle: RotationObstacle } {
  const board = new DraftBoard(snapshot, 'the command rejects a cluster with a node that is down');
  const found = wholeCluster(board, cluster, 'keep old tokens and lose the API', exceptions);
  if ('obstacle' in found) return found;
  const nodes = found.members;
  const held = saKeyStandings(
    board,
    nodes.filter(({ node }) => node.role === 'control-plane'),
  );
  if ('obstacle' in held) return held;
  const { standings } = held;
  const restartsClients = standings.some(({ extendsTokens }) => extendsTokens);
  const planning: KeyPlanning = {
    board,
    standings,
    nodes,
    apiClients: restartsClients ? apiClients : [],
    until,
    exceptions,
  };
  const accepted = planRound(planning, 'both', planNewKey(planning));
  const signing = until === 'both' ? accepted : planControllers(planning, planRound(planning, 'signing', accepted));
  if (until === 'new') planEnd(planning, planTokens(planning, signing));
  return { plan: board.plan(desired), isBegun: standings.some(({ hasNew }) => hasNew), restartsClients };
}

const isAt =
  (...states: readonly SaKeyState[]) =>
  ({ state }: Pick<SaKeyStanding, 'state'>): boolean =>
    states.includes(state);
const EARLIER: Readonly<Record<SaKeyGoal, readonly SaKeyState[]>> = {
  both: ['old'],
  signing: ['old', 'both'],
  new: ['old', 'both', 'signing'],
};

/** Control planes that this round must change. */
const lateFor = ({ standings }: KeyPlanning, round: SaKeyGoal): readonly SaKeyStanding[] =>
  standings.filter((each) => isAt(...EARLIER[round])(each) || (each.state === round && each.isRestarting));

/**
 * The new key is stored on one control plane first.
 * If a run dies before it has sent it to others, the next one finds it there.
 */
function planNewKey(planning: KeyPlanning): readonly StepHandle[] {
  const { board, standings, until } = planning;
  const holder = standings.find(({ hasNew }) => hasNew) ?? standings[0];
  if (holder === undefined || lateFor(planning, until).length === 0) return [];
  const files = [
    { path: NEW_SA_KEY, slot: NEXT.key },
    { path: NEW_SA_PUBLIC_KEY, slot: NEXT.publicKey },
  ];
  const step = board.addMeans({
    id: 'cluster/new-sa-key',
    title: holder.hasNew ? 'read the new key' : 'make a new key',
    on: { hostId: hostIdOfNode(holder.context) },
    actions: [means({ kind: 'new-sa-key' }), means({ kind: 'read-files', title: 'the new key', files })],
  });
  return [step];
}

/** Changes the control planes that are late, and checks all of them. Returns the steps that the next round needs. */
function planRound(planning: KeyPlanning, round: SaKeyGoal, before: readonly StepHandle[]): readonly StepHandle[] {
  const { board, standings, until } = planning;
  const late = lateFor(planning, round);
  // An earlier run may have died right before the check. If it has started the next round, it had checked this one.
  const isPast = standings.some((each) => !isAt(round, ...EARLIER[round])(each));
  const isDone = isPast || (until === round && standings.every(({ hasOldControllers }) => !hasOldControllers));
  if (late.length === 0 && isDone && round !== 'new') return before;
  const { id, title, proof, check } = ROUNDS[round];
  const turns = new Turns(board, { needs: after(...before), controlPlanes: servingNodes(controlPlanesOf(planning)) });
  for (const { context, old } of late) {
    const texts = { both: [...old, NEXT.publicKey], signing: [NEXT.publicKey, ...old], new: [NEXT.publicKey] }[round];
    const health = healthIn(planning, context, 'kube-apiserver');
    turns.addMeans({
      id: `${context.node.name}/${id}`,
      title,
      on: { hostId: hostIdOfNode(context) },
      // A round cannot end without every control plane, so it stops early if too many are away.
      needsQuorum: true,
      actions: [
        means({
          kind: 'sa-keys',
          node: context.node.name,
          state: round,
          accepted: board.texts.contentOf(...texts),
          next: NEXT,
          health,
        }),
        servingProof(context),
        ...podsProof(board, context, { goesOn: true }),
      ],
    });
  }
  turns.addMeans({
    id: proof,
    title: check,
    on: { anyOf: CONTROL_PLANES },
    // A control plane that joined after an interruption has the new key only in `sa.pub`, and there it comes first only
    // in the later rounds.
    actions: [
      means({
        kind: 'sa-keys-proven',
        state: round,
        apiServers: controlPlanesOf(planning).map(apiServerOf),
        ...(round === 'both' && { next: NEXT.publicKey }),
      }),
    ],
  });
  return turns.last();
}

const controlPlanesOf = ({ standings }: KeyPlanning): readonly NodeContext[] => standings.map(({ context }) => context);

function healthIn(
  { board }: KeyPlanning,
  context: NodeContext,
  program: 'kube-apiserver' | 'kube-controller-manager',
): ComponentHealth {
  const found = componentsToRestart(board, context).find(({ name }) => name === program);
  return found?.health ?? { server: apiServerOf(context), path: '/readyz' };
}

/**
 * Controller managers come after all API servers. They ask any of them for tokens, and would keep old ones.
 * That is also true for one that joined after an interruption, so all restart.
 */
function planControllers(planning: KeyPlanning, before: readonly StepHandle[]): readonly StepHandle[] {
  const { board, standings } = planning;
  if (lateFor(planning, 'signing').length === 0 && standings.every(({ hasOldControllers }) => !hasOldControllers))
    return before;
  const turns = new Turns(board, { needs: after(...before) });
  for (const { context } of standings) {
    const { name } = context.node;
    turns.addMeans({
      id: `${name}/controllers`,
      title: 'restart the controller manager with the new key',
      on: { hostId: hostIdOfNode(context) },
      actions: [
        means({
          kind: 'controllers-restarted',
          node: name,
          health: healthIn(planning, context, 'kube-controller-manager'),
        }),
      ],
    });
  }
  return turns.last();
}

/**
 * Replaces all old tokens that the cluster knows. The kubelets come last: they also hand out the new tokens of Secrets.
 */
function planTokens(
  { board, standings, nodes, apiClients, exceptions }: KeyPlanning,
  before: readonly StepHandle[],
): readonly StepHandle[] {
  if (standings.some(isAt('new'))) return before;
  const oldKeys = keyIdsOf([...new Set(standings.flatMap(({ old }) => old))]);
  const on = { anyOf: CONTROL_PLANES } as const;
  const turns = new Turns(board, { needs: after(...before) });
  turns.addMeans({
    id: 'cluster/secret-tokens',
    title: 'replace the tokens in Secrets',
    on,
    actions: [means({ kind: 'secret-tokens', oldKeys })],
  });
  const renew = (context: NodeContext, own: Turns): void => {
    const { name } = context.node;
    const actions = keepingPods(name, [means({ kind: 'pod-tokens', node: name, oldKeys })]);
    own.addMeans({
      id: `${name}/pod-tokens`,
      title: 'give pods new tokens',
      on: { hostId: hostIdOfNode(context) },
      actions,
    });
  };
  const workers = nodes.filter((context) => !isControlPlane(context));
  turns.inBatches(nodes.filter(isControlPlane), 1, renew);
  oneWorkerFirst(turns, workers, renew);
  const restart = restartOf(apiClients, `key after ${oldKeys.join(' ')}`, exceptions);
  if (apiClients.length > 0)
    turns.addMeans({
      id: 'cluster/api-clients',
      title: 'restart programs that read their token only once',
      on,
      actions: [restart],
    });
  return [
    turns.addMeans({
      id: 'cluster/tokens-read',
      title: 'wait until programs have read their new tokens',
      on,
      actions: [means({ kind: 'tokens-read' })],
    }),
  ];
}

function planEnd(planning: KeyPlanning, before: readonly StepHandle[]): void {
  const proven = planRound(planning, 'new', before);
  for (const { context } of planning.standings) {
    const { name } = context.node;
    planning.board.addMeans({
      id: `${name}/sa-key-rotation-ended`,
      title: 'remove the files of the rotation',
      on: { hostId: hostIdOfNode(context) },
      needs: after(...proven),
      actions: [means({ kind: 'sa-key-rotation-ended', node: name })],
    });
  }
}
