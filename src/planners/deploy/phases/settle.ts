import { adoptionStateKey } from '../../../facts/adoption/adoption-state.ts';
import { downAmong } from '../../../facts/decisions/node-owners.ts';
import { clusterKey } from '../../../facts/keys.ts';
import { awaitedWorkloads } from '../../built-ins/part-actions.ts';
import { planEarlyReady } from '../../../addons/plan/plan-addon-steps.ts';
import { joinedSoFar, awaitNetworkPods } from '../../nodes/await-joined.ts';
import { isRefused, finished, ofNodes, after, unrefused, type SomeStep } from '../../board/step-handle.ts';
import { planRestored } from '../../restore/plan-restored.ts';
import { isControlPlane, type Planning } from '../../planning/planning.ts';
import { CONTROL_PLANES, goal, means } from '../../board/step-types.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

const READY_SECONDS = 180;
/** Nodes may have to pull the images of a network plugin that is a chart or the user's. */
const PULLED_READY_SECONDS = 600;
const ROLLOUT_SECONDS = 180;

type Before = Reached<
  | 'prepared'
  | 'creation'
  | 'members'
  | 'repairs'
  | 'proofs'
  | 'kubeProxy'
  | 'builtIns'
  | 'addresses'
  | 'addons'
  | 'upgraded'
  | 'undrained'
  | 'secrets'
  | 'joins'
  | 'certificates'
  | 'removed'
  | 'renewedKubelets'
>;

/** Waits until the cluster works, ends a restore, and revokes all tokens that kubewright made, also in failed runs. */
export function settle(deployment: Deployment, reached: Before): Reached<'ready'> {
  const { planning, concerned } = deployment;
  const { repairs, joins, proofs, creation } = reached;
  const changes = [
    ...reached.upgraded,
    ...reached.undrained,
    ...concerned.flatMap(({ node: { name } }) => [...(repairs.get(name) ?? []), joins.get(name), proofs.get(name)]),
    // If a step of a member fails, the node may never become Ready. The run then ends without this wait.
    ...ofNodes(planning.board.changesByHost(), reached.members).flat(),
    // DaemonSets wait for the pods of a node until its object is deleted.
    ...reached.removed.filter(({ removal }) => removal.successor === undefined).map(({ forgotten }) => forgotten),
  ];
  const ready = planReady(deployment, reached, [
    ...changes,
    planEarlyReady(planning, reached.addons, after(...unrefused(changes))),
  ]);
  const isPartial = isRefused(ready) || (ready !== undefined && !canRollOut(planning));
  const joinedReady = isPartial || hasOtherNetwork(planning) ? planJoinedReady(deployment, reached) : undefined;
  const replaced = planPastDownNodes(deployment, reached, changes);
  const settled = [...changes, ...reached.certificates.values(), ready, joinedReady, replaced];
  const controlPlanes = concerned.filter(isControlPlane);
  planRestored(planning, controlPlanes, { served: [...creation.inits, ...ofNodes(joins, controlPlanes)], settled });
  const makers = creation.inits.length > 0 ? creation.inits : [reached.secrets.token];
  const needs = finished(...makers, ...ofNodes(joins, concerned));
  planning.board.add({
    id: 'cluster/tokens',
    reach: 'joining',
    title: 'revoke bootstrap tokens',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [goal({ kind: 'tokens-revoked' })],
  });
  return { ready };
}

/**
 * Waits until every node is Ready and every add-on is rolled out.
 * Without kubewright's network plugin, no node can become Ready yet, so it does not wait.
 */
function planReady(
  { planning, concerned, upgrade }: Deployment,
  { prepared, kubeProxy, builtIns, addresses, renewedKubelets }: Before,
  changes: readonly SomeStep[],
): SomeStep {
  if (planning.parts.network.owner === 'user') return undefined;
  // The Node of another worker stays until somebody deletes it, but Deployments move their pods away from it.
  const isAwaited = (workload: string): boolean =>
    workload.includes('/DaemonSet/') ? canRollOut(planning) : planning.board.account.stayingDown().length === 0;
  const workloads = awaitedWorkloads(planning, { isUpgrade: upgrade !== undefined }).filter(isAwaited);
  return planning.board.add({
    id: 'cluster/ready',
    reach: 'joining',
    title: 'wait for the nodes and the add-ons',
    awaitsAll: true,
    on: { anyOf: CONTROL_PLANES },
    // If a machine could not be observed, its preparation is refused, and then this step is refused too.
    needs: [
      ...after(...ofNodes(prepared, concerned).map(({ machine }) => machine), ...changes, kubeProxy, ...builtIns.all),
      // metrics-server is not ready before a kubelet has its serving certificate.
      ...after(...unrefused([addresses])),
      ...renewedKubelets,
    ],
    actions: [
      goal({
        kind: 'nodes-ready',
        nodes: concerned.map(({ node }) => node.name),
        deadlineSeconds: readySeconds(planning),
      }),
      ...workloads.map((workload) => goal({ kind: 'rolled-out', workload, deadlineSeconds: ROLLOUT_SECONDS })),
    ],
  });
}

/** A workload never counts as rolled out while one of its pods is on a node that is down. */
function canRollOut({ board }: Planning): boolean {
  const { account } = board;
  return account.stayingDown().length === 0 && downAmong([...account.otherWorkers.values()]).length === 0;
}

const outdatedKey = (workload: string) =>
  clusterKey(
    `more nodes lack the newest pod of ${workload} than are down`,
    ({ workloads, nodes }) =>
      (workloads[workload]?.outdated ?? 0) > Object.values(nodes).filter(({ isReady }) => !isReady).length,
    String,
  );

/** Nodes that are down stop the controller of a DaemonSet. This step brings the new pods to all others. */
function planPastDownNodes({ planning }: Deployment, { builtIns }: Before, changes: readonly SomeStep[]): SomeStep {
  const { board } = planning;
  if (canRollOut(planning)) return undefined;
  const applied = board
    .steps()
    .flatMap(({ actions }) => actions.flatMap(({ action }) => (action.kind === 'objects' ? action.digestHolder : [])));
  const due = awaitedWorkloads(planning, { isUpgrade: true }).filter(
    (workload) =>
      workload.includes('/DaemonSet/') &&
      board.account.withheld?.workloads.includes(workload) !== true &&
      (applied.includes(workload) || board.read(undefined, outdatedKey(workload)) === true),
  );
  if (due.length === 0) return undefined;
  const how = { deadlineSeconds: ROLLOUT_SECONDS, ...board.account.excusedFromRollouts() };
  return board.addMeans({
    id: 'cluster/daemon-sets',
    reach: 'joining',
    title: 'replace the old pods of DaemonSets on the nodes that are up',
    on: { anyOf: CONTROL_PLANES },
    needs: after(...unrefused([...changes, ...builtIns.all])),
    actions: due.map((workload) => means({ kind: 'rolled-out', workload, ...how })),
  });
}

const foundNames = ({ parts: { found = [] } }: Planning): readonly string[] => found.map(({ name }) => name);

/** A plugin or a DNS cache runs already, and `planReady` does not wait for it. */
function hasOtherNetwork(planning: Planning): boolean {
  const { owner, workloads = [] } = planning.parts.network;
  if (foundNames(planning).some((found) => workloads.every(({ name }) => name !== found))) return true;
  return owner === 'user' && planning.board.read(undefined, adoptionStateKey) === 'finished';
}

function readySeconds({ parts: { network } }: Planning): number {
  return network.owner === 'user' || network.isEntry === true ? PULLED_READY_SECONDS : READY_SECONDS;
}

/**
 * A run that cannot wait for the whole cluster, for example because a machine is unreachable,
 * still waits for the nodes that it joins.
 */
function planJoinedReady({ planning, creators }: Deployment, { builtIns, proofs }: Before): SomeStep {
  const { board } = planning;
  const created = creators.map(({ node }) => node.name).filter((name) => proofs.has(name));
  const joined = [...created, ...joinedSoFar(board)];
  if (joined.length === 0) return undefined;
  // An earlier step may already wait until these nodes are Ready, but not for their agents.
  return board.addMeans({
    id: 'cluster/joined-ready',
    reach: 'joining',
    title: 'wait for the new nodes',
    on: { anyOf: CONTROL_PLANES },
    needs: after(builtIns.network, ...joined.map((node) => proofs.get(node))),
    actions: joined.flatMap((node) => [
      goal({ kind: 'nodes-ready', nodes: [node], deadlineSeconds: readySeconds(planning) }),
      awaitNetworkPods(node, foundNames(planning)),
    ]),
  });
}
