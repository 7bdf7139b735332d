import { compareAuthorities, controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import {
  authorityProbes,
  expiredAuthorityKey,
  expiredKey,
  expiryProbes,
  kubeletExpiredKey,
  renewalMarkKey,
} from '../../../facts/expiring-certificates.ts';
import { platformKey } from '../../../facts/keys.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { Cluster, NodeContext } from '../../../model/cluster.ts';
import { tolerance } from '../../../model/quorum.ts';
import {
  byNode,
  isPlanned,
  after,
  ofNodes,
  type StepHandle,
  type StepsByNode,
  type DraftNeed,
} from '../../../planners/board/step-handle.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import { hostIdOfNode, servingNodes } from '../../../planners/planning/planning.ts';
import { RENEWAL_TITLE, renewalActions } from '../../../planners/settings/plan-certificate-renewal.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan } from '../../../planners/board/step-types.ts';
import { renewableNodes, renewableProbes } from './renewable-nodes.ts';
import { signerProbe, planKubeletLogin } from '../../../planners/nodes/kubelet-login.ts';
import { termsOf } from '../../../actions/kinds/issue-shell.ts';
import { EXPIRED_CA_ADVICE } from '../../../model/certificates.ts';

export interface RenewalInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
}

/** Why the certificates cannot be renewed now, and what the user can do. */
export interface RenewalObstacle {
  readonly why: string;
  readonly hint: string;
}

export type RenewalAnswer =
  | { readonly plan: DeployPlan; readonly refused: readonly RefusedStep[] }
  | { readonly obstacle: RenewalObstacle };

export const renewalProbes: readonly ProbeRequest[] = [
  ...renewableProbes,
  ...expiryProbes,
  ...CONTROL_PLANE_COMPONENTS.map(
    (component) => ({ probe: 'file', path: manifestPath(component), text: true }) as const,
  ),
  signerProbe,
  ...authorityProbes,
  { probe: 'certificate', path: KUBELET_SERVING_CERTIFICATE },
];

/** Components that ended often while the certificates were expired start again within this time. */
const RECOVERY_DEADLINE_MS = 360_000;
const READY_SECONDS = 300;

/**
 * Plans new certificates for every control plane, one after another while the others serve. Certificates that have
 * expired are replaced first, on all machines at once, because with them the members of etcd do not find each other.
 * That needs no API server. Pure.
 */
export function planRenewal({ cluster, desired, snapshot }: RenewalInput): RenewalAnswer {
  const board = new DraftBoard(snapshot, 'it is a cure');
  const { trusted } = compareAuthorities(snapshot.hosts, controlPlaneIds(cluster.nodes));
  const nodes = renewableNodes(board, cluster, trusted);
  const controlPlanes = nodes.filter(({ node }) => node.role === 'control-plane');
  const lost = controlPlanes.filter((context) => isLost(board, context));
  const obstacle = expiredAuthority(board, controlPlanes) ?? obstacleTo(cluster, snapshot, { controlPlanes, lost });
  if (obstacle !== undefined) return { obstacle };
  const written = byNode(controlPlanes, (context) => planWriting(board, context));
  const kubelets = byNode(nodes, (context) =>
    planKubeletLogin(board, context, controlPlanes, after(written.get(context.node.name))),
  );
  const hasExpired = lost.length > 0 || nodes.some(({ node }) => isPlanned(kubelets.get(node.name)));
  const absent = absentMembers(cluster, snapshot, controlPlanes);
  const renewed = planRestarts(board, controlPlanes, {
    written,
    kubelets,
    isRecovery: lost.length > 0,
    stopped: hasExpired ? stoppedMembers(board, { controlPlanes, lost }, absent) : [],
  });
  const concerned = [...new Set([...controlPlanes, ...nodes.filter(({ node }) => isPlanned(kubelets.get(node.name)))])];
  // A kubelet that keeps running does not create its deleted Node again.
  const hasNode = ({ node: { name } }: NodeContext): boolean =>
    snapshot.cluster.state !== 'known' || name in snapshot.cluster.value.nodes || isPlanned(kubelets.get(name));
  planProofs(board, concerned.filter(hasNode), renewed, kubelets);
  return { plan: board.plan(desired), refused: board.refused() };
}

/**
 * Whether certificates of this control plane have expired, or an earlier run has not yet restarted
 * everything that uses them.
 */
function isLost(board: DraftBoard, context: NodeContext): boolean {
  const hostId = hostIdOfNode(context);
  return (
    [expiredKey, kubeletExpiredKey].some((key) => (board.read(hostId, key) ?? '') !== '') ||
    board.read(hostId, renewalMarkKey)?.type === 'file'
  );
}

function expiredAuthority(board: DraftBoard, controlPlanes: readonly NodeContext[]): RenewalObstacle | undefined {
  const found = controlPlanes
    .map((context) => ({ name: context.node.name, path: board.read(hostIdOfNode(context), expiredAuthorityKey) ?? '' }))
    .find(({ path }) => path !== '');
  return (
    found && {
      why: `the CA in ${found.path} on ${found.name} has expired, so nobody would accept certificates that it signs`,
      hint: EXPIRED_CA_ADVICE,
    }
  );
}

interface Members {
  readonly controlPlanes: readonly NodeContext[];
  readonly lost: readonly NodeContext[];
}

function obstacleTo(
  { nodes }: Cluster,
  { cluster }: Snapshot,
  { controlPlanes, lost }: Members,
): RenewalObstacle | undefined {
  const listed = nodes.filter(({ role }) => role === 'control-plane').length;
  if (controlPlanes.length === 0)
    return {
      why: 'no control plane could be found whose certificates can be renewed',
      hint: 'run kubewright verify, which shows what the control planes lack. If there is no cluster yet, run kubewright apply',
    };
  if (cluster.state === 'known') return undefined;
  if (lost.length === 0)
    return {
      why: `no API server answers, but not because of expired certificates: ${cluster.why}`,
      hint: 'run kubewright status, and repair the control planes first',
    };
  if (controlPlanes.length * 2 > listed) return undefined;
  return {
    why: `no API server answers, and only ${controlPlanes.length} of ${listed} control planes can be renewed. etcd needs more than half of them`,
    hint: 'start the other control planes, then run the command again',
  };
}

/**
 * The file of the serving certificate that the cluster gave the kubelet.
 * Empty if the kubelet signed its own, which no API server checks.
 */
const servingKey = platformKey('serving certificate that the kubelet got from the cluster', ({ certificates }) =>
  certificates[KUBELET_SERVING_CERTIFICATE] === undefined ? '' : KUBELET_SERVING_CERTIFICATE,
);

function planWriting(board: DraftBoard, context: NodeContext): StepHandle {
  const { name } = context.node;
  return board.add({
    id: `${name}/expired-certificates`,
    title: 'replace expired certificates',
    on: { hostId: hostIdOfNode(context) },
    actions: [goal({ kind: 'certificates-written', node: name, terms: termsOf(context) })],
  });
}

const runsEtcdKey = platformKey('whether etcd runs', ({ processes }) =>
  String(processes.some(({ name }) => name === 'etcd')),
);

/** Control planes whose machines are off or bare. Without the API, each one in the file counts as a member. */
function absentMembers(
  { nodes }: Cluster,
  { cluster }: Snapshot,
  renewable: readonly NodeContext[],
): readonly string[] {
  const members = cluster.state === 'known' ? cluster.value.etcdMembers : cluster;
  const isDown = (node: string): boolean =>
    members.state !== 'known' || members.value.some(({ name, isHealthy }) => name === node && !isHealthy);
  return nodes.flatMap(({ name, role }) =>
    role === 'control-plane' && renewable.every(({ node }) => node.name !== name) && isDown(name) ? name : [],
  );
}

/**
 * The members that do not run although their certificates are valid, if etcd can spare no other one because of them.
 * No renewal brings them back, so the gates would wait in vain.
 */
function stoppedMembers(
  board: DraftBoard,
  { controlPlanes, lost }: Members,
  absent: readonly string[],
): readonly string[] {
  const stopped = controlPlanes.filter(
    (context) => !lost.includes(context) && board.read(hostIdOfNode(context), runsEtcdKey) === 'false',
  );
  const names = [...stopped.map(({ node }) => node.name), ...absent];
  return names.length >= tolerance(controlPlanes.length + absent.length) ? names : [];
}

interface Replaced {
  /** Steps that replace expired certificates of control planes, and of kubelets. */
  readonly written: StepsByNode;
  readonly kubelets: StepsByNode;
  readonly isRecovery: boolean;
  /** The result of `stoppedMembers`. */
  readonly stopped: readonly string[];
}

/**
 * Drafts the renewal of each control plane. If certificates had expired,
 * its gates also wait until the cluster answers again.
 */
function planRestarts(
  board: DraftBoard,
  controlPlanes: readonly NodeContext[],
  { written, kubelets, isRecovery, stopped }: Replaced,
): readonly DraftNeed[] {
  const needs = after(...controlPlanes.flatMap(({ node }) => [written.get(node.name), kubelets.get(node.name)]));
  const turns = new Turns(board, {
    needs,
    controlPlanes: servingNodes(controlPlanes),
    ...(isRecovery && { gateDeadlineMs: RECOVERY_DEADLINE_MS }),
  });
  for (const context of controlPlanes) {
    const { name } = context.node;
    if (stopped.length > 0 && context === controlPlanes[0]) {
      const why = `etcd does not run on ${stopped.join(' and ')}, so it can spare no other member for a restart. Run kubewright verify, repair what it shows, and run kubewright certs renew again`;
      turns.refuse(`${name}/certificates`, hostIdOfNode(context), why);
      continue;
    }
    const actions = renewalActions(board, context, { areWritten: isPlanned(written.get(name)) });
    turns.addMeans({
      id: `${name}/certificates`,
      title: RENEWAL_TITLE,
      on: { hostId: hostIdOfNode(context) },
      actions,
    });
  }
  return turns.needs();
}

/**
 * Drafts the checks of kubelets: those of control planes, and those with new certificates. They get their serving
 * certificates from the cluster. While an API server restarts, kubelets that used it may be late with their reports,
 * and on a busy machine their nodes are not Ready for a while.
 */
function planProofs(
  board: DraftBoard,
  concerned: readonly NodeContext[],
  needs: readonly DraftNeed[],
  kubelets: StepsByNode,
): void {
  for (const context of concerned) {
    const { name, address } = context.node;
    const hostId = hostIdOfNode(context);
    const file = board.read(hostId, servingKey) ?? '';
    if (file === '') continue;
    board.addMeans({
      id: `${name}/kubelet-port`,
      title: 'check the certificate of the kubelet',
      on: { hostId },
      needs: [...needs, ...after(kubelets.get(name))],
      actions: [
        means({
          kind: 'port-certificates',
          node: name,
          address: address.openFor(name),
          ports: [{ port: 10_250, certificate: file }],
        }),
      ],
    });
  }
  const names = concerned.map(({ node }) => node.name);
  board.addMeans({
    id: 'cluster/nodes-ready',
    title: 'wait until the nodes are Ready',
    on: { anyOf: CONTROL_PLANES },
    needs: [...needs, ...after(...ofNodes(kubelets, concerned))],
    actions: [means({ kind: 'nodes-ready', nodes: names, deadlineSeconds: READY_SECONDS })],
  });
}
