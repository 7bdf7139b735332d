import { ifLost, type Advice } from '../../errors/advice.ts';
import { isDrained } from '../../facts/cluster-facts.ts';
import { isShared } from '../../facts/decisions/authority-votes.ts';
import { adviceIfAlive, whyAlive } from '../../facts/decisions/node-death.ts';
import { departedOf, replacedAddress } from '../../facts/departed-nodes.ts';
import { hostTraces } from '../../facts/join-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import { markedIn, NODE_LIST } from '../../facts/kubelet-addresses.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE } from '../../facts/kubernetes-paths.ts';
import type { View } from '../../facts/snapshot.ts';
import { whyUnrecognised } from '../../facts/unrecognised-node.ts';
import type { ClusterWide, Role } from '../../model/cluster.ts';
import { parseReported } from '../../model/reported.ts';
import { known, unknown, type FactKey } from '../../plan/fact.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { authorityOf, whyMadeByOthers, whyNotOurs, type OwnAuthority } from '../reset/why-not-ours.ts';
import type { NodeChange, Unsupported } from './change.ts';

/**
 * How the user must name the node to allow its departure: dead nodes with `--dead`, the others with
 * `--allow CODE=NODE`.
 */
type DepartureConsent = 'remove' | 'dead' | 'rejoin' | 'reinstalled';

/**
 * - `kubelet-silent`: its etcd member is healthy, but its kubelet may neither confirm evictions nor stop static pods.
 * - `etcd-down`: its kubelet has reported lately, so its pods may still serve,
 *   and they are evicted within their budgets.
 * - `dead`: nothing of it works. Its pods and volumes are released once nothing runs on its machine.
 */
type LeavingHealth = 'healthy' | 'kubelet-silent' | 'etcd-down' | 'dead';

/** A node that leaves the cluster, for good or to join again. */
export interface Removal {
  /** Its name in the cluster. */
  readonly node: string;
  readonly role: Role;
  readonly hostId: HostId;
  readonly health: LeavingHealth;
  readonly consent: DepartureConsent;
  /** The name in the file with which its machine joins again. */
  readonly successor?: string;
  /** The address of a machine that stays as it is, because kubewright cannot clean it. */
  readonly abandoned?: string | undefined;
  /** Others have made its machine a node, so kubewright cannot restore that. It gets no step there. */
  readonly keepsMachine?: true;
  /** Text that follows the node's name and says what happens to it. */
  readonly what: string;
}

/**
 * A node whose steps are left out until the user decides something, or until some time has passed.
 * Other nodes get their steps.
 */
export interface LeftOut {
  readonly leftOut: string;
  /** Its name in the file. */
  readonly node: string;
  /** The value of `--allow` with which the user decides it. */
  readonly allow?: string;
}

/** The cluster, and the nodes that the user has named as dead or reinstalled. */
export interface DepartureContext extends OwnCluster {
  readonly dead: ReadonlySet<string>;
  /** Addresses of the nodes in the file. */
  readonly addresses: ReadonlySet<string>;
  /** Nodes that the user has named as reinstalled. Undefined if the plan is only shown. */
  readonly reinstalled: ReadonlySet<string> | undefined;
}

export type Leaving = Extract<NodeChange, { change: 'leaves' }>;
export type Rejoining = Extract<NodeChange, { change: 'rejoins' }>;

/** The name for a node's old machine if the file gives the node's name to another machine. */
export const formerMachine = (node: string): string => `former ${node}`;

export type Departure = Removal | Unsupported | LeftOut;

export const isRemoval = (answer: Departure): answer is Removal => 'consent' in answer;
export const needsDrain = ({ health }: Removal): boolean => health !== 'dead';
/** The member of such a node leaves first. */
export const isDown = ({ health }: Removal): boolean => health === 'dead' || health === 'etcd-down';
export const isLeftOut = (answer: Departure): answer is LeftOut => 'leftOut' in answer;

const aliveKey = (node: string) =>
  clusterKey(`why ${node} is alive`, (cluster) => whyAlive(cluster, node) ?? '', String);
const drainedKey = (node: string) =>
  clusterKey(`${node} is drained`, ({ nodes }) => nodes[node] !== undefined && isDrained(nodes[node]), String);
const addressKey = (node: string) =>
  clusterKey(`address of ${node}`, ({ nodes }) => nodes[node]?.internalIPs[0] ?? '', String);
const departedKey = (node: string) =>
  clusterKey(`address of the departed machine of ${node}`, (cluster) => departedOf(cluster)[node] ?? '', String);
const replacedKey = (node: string) =>
  clusterKey(`address of the replaced machine of ${node}`, (cluster) => replacedAddress(cluster, node) ?? '', String);
const silentKey = (node: string) =>
  clusterKey(`the kubelet of ${node} is silent`, ({ nodes }) => nodes[node]?.isSilent === true, String);
const memberKey = (node: string) =>
  clusterKey(
    `etcd member of ${node} answers`,
    ({ etcdMembers }) =>
      etcdMembers.state === 'known'
        ? (etcdMembers.value.find(({ name }) => name === node)?.isHealthy ?? 'none')
        : 'unknown',
    String,
  );

/** The address in the Node object. */
export const addressOf = (board: DraftBoard, node: string): string | undefined =>
  parseReported('address', board.read(undefined, addressKey(node)));

const OF_OTHERS = '. If others have joined it, declare it in spec.otherWorkers, and it stays';

function isUnrecorded(board: DraftBoard): boolean {
  const cluster = board.peek();
  return cluster.state === 'known' && markedIn(cluster.value.configMaps[NODE_LIST]).length === 0;
}

type Refuse = (why: string, fix: Advice, option?: string) => Unsupported;

const WITHOUT_DEAD: Advice = { text: 'check that you mean this node, and leave out --dead' };
const switchOff = (node: string): Advice => ({
  text: `switch ${node} off, and run kubewright node remove --dead ${node}`,
});
const wrongMachine = (node: string): Advice => ({
  text: `compare the address of ${node} in the cluster file with kubectl get node ${node} -o wide, and find out which machine has it now`,
});

const STAYS = 'stays as it is: wipe it before it starts again';

/** Returns the removal of a node that the file does not have, or why it is impossible. */
export function judgeLeaving(
  board: DraftBoard,
  { node, role, isOther }: Leaving,
  context: DepartureContext,
): Removal | Unsupported {
  const hostId = toHostId(node);
  const refuse: Refuse = (why, fix, option) => ({
    about: { node },
    fix,
    why: `this change would remove it from the cluster. It cannot leave: ${why}`,
    ...(option !== undefined && { option }),
  });
  const isDead = context.dead.has(node);
  if (isOther) return judgeOtherWorker(board, node, isDead, refuse);
  const address = addressOf(board, node);
  if (hostTraces(board.reading(hostId)) === 'unknown') {
    if (!isDead)
      return refuse(
        `its machine is unreachable, and the node may still run. Make it reachable, or declare it dead if it will not come back${role === 'worker' && isUnrecorded(board) ? OF_OTHERS : ''}`,
        { text: `start ${node}, or repair its network. ${ifLost(node)}` },
        `--dead ${node}`,
      );
    const alive = board.read(undefined, aliveKey(node));
    if (alive !== '')
      return refuse(`it is not known to be dead: ${alive ?? 'the cluster did not answer'}`, adviceIfAlive(alive, node));
    return {
      node,
      role,
      hostId,
      health: 'dead',
      abandoned: address,
      consent: 'dead',
      what: `leaves the cluster. Its machine ${STAYS}`,
    };
  }
  // The removal would clean the old machine, and leave the new one as it is.
  if (address !== undefined && address === board.read(undefined, replacedKey(node))) return actsAsNode(node, address);
  if (isDead) return refuse(`its machine answers, although --dead names it. Remove it without --dead`, WITHOUT_DEAD);
  const why = whyNotNode(board, { node, hostId }, context);
  if (why === undefined)
    return { node, role, hostId, health: healthOf(board, node), consent: 'remove', what: 'leaves the cluster' };
  const isOfOthers = role === 'worker' && why === whyMadeByOthers(board.reading(hostId));
  if (!isOfOthers) return refuse(why, wrongMachine(node));
  return healthOf(board, node) === 'healthy'
    ? withoutMachine(node, 'healthy')
    : refuse(
        `${why}. Its pods may still run, so switch it off, and declare it dead`,
        switchOff(node),
        `--dead ${node}`,
      );
}

const withoutMachine = (node: string, health: LeavingHealth): Removal => ({
  node,
  role: 'worker',
  hostId: toHostId(node),
  health,
  consent: 'remove',
  keepsMachine: true,
  what: 'leaves the cluster. Others have set up its machine, which stays as it is: switch it off, or run kubeadm reset there',
});

/** kubewright does not log in there, so only the user can say that nothing writes to its volumes any more. */
function judgeOtherWorker(board: DraftBoard, node: string, isDead: boolean, refuse: Refuse): Removal | Unsupported {
  const alive = board.read(undefined, aliveKey(node));
  if (isDead)
    return alive === ''
      ? { ...withoutMachine(node, 'dead'), consent: 'dead' }
      : refuse(`it is not known to be dead: ${alive ?? 'the cluster did not answer'}`, adviceIfAlive(alive, node));
  return alive === ''
    ? refuse(
        'its kubelet does not report, and its pods may still run. If its machine is off, declare it dead',
        switchOff(node),
        `--dead ${node}`,
      )
    : withoutMachine(node, 'healthy');
}

const refusalOf =
  ({ node, what }: Rejoining) =>
  (why: string, fix: Advice): Unsupported => ({
    about: { node },
    fix,
    why: `${what}. It must leave the cluster and join again, but cannot: ${why}`,
  });

/** Returns how a node leaves the cluster and joins again, or why it cannot. */
export function judgeRejoining(board: DraftBoard, change: Rejoining, context: DepartureContext): Departure {
  const { node, role, to, what } = change;
  const hostId = toHostId(to);
  const rejoins = {
    node,
    role,
    hostId,
    successor: to,
    consent: 'rejoin',
    what: `leaves the cluster and joins again: ${what}`,
  } as const;
  switch (hostTraces(board.reading(hostId))) {
    case 'unknown':
      return refusalOf(change)('its machine is unreachable at the address in the cluster file', {
        text: `start ${to}, or correct its address in the cluster file`,
      });
    case 'some': {
      const old = addressOf(board, node);
      if (
        to === node &&
        old === board.read(undefined, departedKey(node)) &&
        old !== undefined &&
        !context.addresses.has(old)
      )
        return actsAsNode(node, old);
      if (context.dead.has(node))
        return refusalOf(change)(
          'its machine answers, although --dead names it. Run the command without --dead',
          WITHOUT_DEAD,
        );
      const why = whyNotNode(board, { node, hostId }, context);
      return why === undefined
        ? { ...rejoins, health: healthOf(board, node) }
        : refusalOf(change)(why, wrongMachine(node));
    }
    case 'none':
      if (board.read(undefined, drainedKey(node)) !== true) return judgeBare(board, change, context);
      // An earlier run died before the node was out of the cluster.
      // It has cleaned this machine, or another one is still to be cleaned.
      return hasFormerMachine(board, node, context) ? leavesFormer(board, change) : { ...rejoins, health: 'healthy' };
  }
}

/** Kubernetes cannot revoke the certificate of the old kubelet, so it writes its own address into the Node object. */
const actsAsNode = (node: string, address: string): Unsupported => ({
  about: { node },
  why: `its replaced machine at ${address} runs again and acts as this node. Switch it off, or wipe it with kubewright reset --node ${node}=${address}`,
  fix: { text: `switch off the old machine of ${node} at ${address}` },
});

function hasFormerMachine(board: DraftBoard, node: string, context: DepartureContext): boolean {
  const hostId = toHostId(formerMachine(node));
  return hostTraces(board.reading(hostId)) === 'some' && whyNotNode(board, { node, hostId }, context) === undefined;
}

function leavesFormer(board: DraftBoard, { node, role, to, what }: Rejoining): Removal {
  const changes = `leaves the cluster, and another machine joins under its name: ${what}`;
  return {
    node,
    role,
    hostId: toHostId(formerMachine(node)),
    successor: to,
    health: healthOf(board, node),
    consent: 'rejoin',
    what: changes,
  };
}

/**
 * The machine is bare, and the cluster has a node of its name.
 * Either it was reinstalled, or another machine had the name.
 */
function judgeBare(board: DraftBoard, change: Rejoining, context: DepartureContext): Departure {
  const { node, role, to } = change;
  const hostId = toHostId(to);
  const leftOut = whyUnrecognised(to, role, board.reading(hostId));
  const alive = board.read(undefined, aliveKey(node)) ?? 'the cluster did not answer';
  if (alive !== '') {
    const former = toHostId(formerMachine(node));
    if (hostTraces(board.reading(former)) === 'some') {
      const why = whyNotNode(board, { node, hostId: former }, context);
      return why === undefined ? leavesFormer(board, change) : refusalOf(change)(why, wrongMachine(node));
    }
    if (change.isBare === true) return { leftOut: `${leftOut}. The old node still runs: ${alive}`, node: to };
    return refusalOf(change)(
      `the machine in the file has no node, and a node with this name still runs elsewhere: ${alive}`,
      adviceIfAlive(alive, node),
    );
  }
  if (context.reinstalled?.has(node) === false) return { leftOut, node: to, allow: `reinstalled=${node}` };
  const changes = 'has a reinstalled or replaced machine. The old node leaves the cluster, and the machine joins';
  const removal = { node, role, hostId, successor: to, health: 'dead', consent: 'reinstalled', what: changes } as const;
  const old = addressOf(board, node);
  if (
    old === undefined ||
    context.addresses.has(old) ||
    hostTraces(board.reading(toHostId(formerMachine(node)))) === 'none'
  )
    return removal;
  return { ...removal, abandoned: old, what: `${changes}. The old machine at ${old} ${STAYS}` };
}

/**
 * Returns how a machine joins again that left the cluster without being cleaned, such as a dead one.
 * Undefined if the machine does not prove that it was this node of this cluster.
 */
export function judgeReturning(
  board: DraftBoard,
  { node, role }: { readonly node: string; readonly role: Role },
  context: DepartureContext,
): Removal | undefined {
  const hostId = toHostId(node);
  if (hostTraces(board.reading(hostId)) !== 'some' || whyNotNode(board, { node, hostId }, context) !== undefined)
    return undefined;
  return {
    node,
    role,
    hostId,
    successor: node,
    health: 'dead',
    consent: 'rejoin',
    what: 'joins again: its machine still has files from its time as a node of this cluster',
  };
}

/** A control plane without a healthy etcd member is down, even if its kubelet reports that it is Ready. */
function healthOf(board: DraftBoard, node: string): LeavingHealth {
  const isSilent = board.read(undefined, silentKey(node));
  if (board.read(undefined, memberKey(node)) === false) return isSilent === false ? 'etcd-down' : 'dead';
  if (board.read(undefined, aliveKey(node)) === '') return 'dead';
  return isSilent === true ? 'kubelet-silent' : 'healthy';
}

/** Values that identify the cluster. */
export interface OwnCluster {
  readonly wide: ClusterWide;
  /** The cluster's CA. */
  readonly authority: OwnAuthority | undefined;
}

const subjectKey: FactKey<View, string> = {
  key: `subject of ${KUBELET_CLIENT_CERTIFICATE}`,
  pick: ({ host }) =>
    host.state === 'known'
      ? known(host.value.certificates[KUBELET_CLIENT_CERTIFICATE]?.subject ?? '')
      : unknown('the machine could not be checked'),
  show: String,
};

/**
 * Returns why a machine is not this node, or why kubewright may not undo anything there. Undefined if neither is the
 * case. A node reports its address itself, so the machine there must prove that it is this node.
 */
function whyNotNode(
  board: DraftBoard,
  { node, hostId }: { readonly node: string; readonly hostId: HostId },
  { wide, authority }: OwnCluster,
): string | undefined {
  const reading = board.reading(hostId);
  // An earlier run cleaned the machine: only the Node object is left.
  if (hostTraces(reading) === 'none') return undefined;
  const subject = board.read(hostId, subjectKey) ?? '';
  if (!subject.split(/[\s,=]+/).includes(`system:node:${node}`))
    return `the machine at its address is another node: the certificate of its kubelet has the subject ${subject === '' ? 'unknown' : subject}`;
  const own = authorityOf(reading);
  if (own !== undefined && authority !== undefined && !isShared(own, authority))
    return `its machine has the CA of another cluster (${CLUSTER_CA})`;
  return whyNotOurs(reading, wide);
}
