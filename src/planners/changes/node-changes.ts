import { DRAINED_ANNOTATION, type ClusterFacts } from '../../facts/cluster-facts.ts';
import { otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { hostTraces, isUnrecognised, joinState } from '../../facts/join-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import { whyLeftBehind } from '../../facts/left-behind.ts';
import { whyUnrecognised } from '../../facts/unrecognised-node.ts';
import type { Cluster, ClusterNode, Role } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import { parseReported } from '../../model/reported.ts';
import { toHostId } from '../../plan/plan.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { NodeChange, Rejoins } from './change.ts';
import { appliedSettings } from './cluster-record.ts';

interface Member {
  readonly name: string;
  readonly isControlPlane: boolean;
  readonly internalIPs: readonly string[];
  /** An earlier run started to remove it from the cluster. */
  readonly wasLeaving: boolean;
  /** Only its etcd member is left. */
  readonly hasVanished?: true;
}

const membersKey = clusterKey(
  'nodes with roles and addresses',
  ({ nodes }): readonly Member[] =>
    Object.values(nodes).map(({ name, isControlPlane, internalIPs, annotations }) => ({
      name,
      isControlPlane,
      internalIPs,
      wasLeaving: DRAINED_ANNOTATION in annotations,
    })),
  (nodes) =>
    nodes
      .map(({ name }) => name)
      .sort(compareStrings)
      .join(' '),
);

const downWithoutNode = ({ etcdMembers, nodes }: ClusterFacts): readonly string[] =>
  (etcdMembers.state === 'known' ? etcdMembers.value : []).flatMap(({ name, isHealthy, isLearner }) =>
    isHealthy || isLearner || name in nodes ? [] : (parseReported('node-name', name) ?? []),
  );

const withoutNodeKey = clusterKey('etcd members that are down and have no Node', downWithoutNode, String);

/**
 * A cloud controller deletes the Node of a machine that has vanished, and people delete that of a reinstalled one.
 * A control plane is then still a member of etcd. So is a founder that was lost before it had a Node, and before the
 * cluster had its record.
 */
function vanishedMembers(nodes: readonly ClusterNode[], board: DraftBoard): readonly Member[] {
  const [applied, cluster] = [appliedSettings(board), board.peek()];
  const isInCloud = applied?.cloudProvider !== undefined;
  if (!isInCloud && (cluster.state !== 'known' || downWithoutNode(cluster.value).length === 0)) return [];
  const isGone = (name: string): boolean =>
    nodes.some((node) => node.name === name)
      ? hostTraces(board.reading(toHostId(name))) === 'none'
      : isInCloud || applied === undefined;
  const names = (board.read(undefined, withoutNodeKey) ?? []).filter(isGone);
  return names.map((name) => ({ name, isControlPlane: true, internalIPs: [], wasLeaving: false, hasVanished: true }));
}

/**
 * Returns one change for each node of the file or the cluster. Nodes of the cluster come first.
 * A worker that others have joined has none, unless it is among `removed`.
 */
export function nodeChanges(
  file: Pick<Cluster, 'nodes' | 'otherWorkers'>,
  board: DraftBoard,
  removed: ReadonlySet<string> = new Set(),
): readonly NodeChange[] {
  const { nodes } = file;
  const ofOthers = new Set(otherWorkersIn({ cluster: board.peek() }, file).map(({ name }) => name));
  const members = [...(board.read(undefined, membersKey) ?? []), ...vanishedMembers(nodes, board)];
  const wanted = new Map(nodes.map((node) => [node.name as string, node] as const));
  const ofMembers = members.flatMap((member): readonly NodeChange[] => {
    const { name, internalIPs: addresses } = member;
    if (ofOthers.has(name))
      return removed.has(name) ? [{ change: 'leaves', node: name, role: 'worker', addresses, isOther: true }] : [];
    const node = wanted.get(name);
    return [node === undefined ? departure(member, nodes) : changeOfMember(node, member, board)];
  });
  const renamed = new Set(ofMembers.flatMap((change) => (change.change === 'rejoins' ? [change.to] : [])));
  const known = new Set(members.map(({ name }) => name));
  const others = nodes.filter(({ name }) => !known.has(name) && !renamed.has(name));
  return [...ofMembers, ...others.map((node) => changeOfOther(node, board))];
}

/** Before the cluster exists, no node can have changed, but a machine may belong to another cluster. */
export function nodesOfBeginning({ nodes }: Pick<Cluster, 'nodes'>, board: DraftBoard): readonly NodeChange[] {
  return nodes.map(({ name, role }) => {
    const reading = board.reading(toHostId(name));
    return isUnrecognised(reading)
      ? { change: 'strange', node: name, why: whyUnrecognised(name, role, reading), isMember: false }
      : { change: 'joins', node: name, role };
  });
}

/** Handles nodes without a Node object: the node joins, or only its kubelet must register again. */
function changeOfOther({ name, role }: ClusterNode, board: DraftBoard): NodeChange {
  const reading = board.reading(toHostId(name));
  const state = joinState(name, role, reading);
  if (state === 'foreign')
    return { change: 'strange', node: name, why: whyUnrecognised(name, role, reading), isMember: false };
  return { change: state === 'joined' ? 'stays' : 'joins', node: name, role };
}

const roleOf = ({ isControlPlane }: Member): Role => (isControlPlane ? 'control-plane' : 'worker');

function departure(member: Member, nodes: readonly ClusterNode[]): NodeChange {
  const { name: node, internalIPs } = member;
  const successor = nodes.find((each) => internalIPs.includes(each.address.openFor(each.name)));
  if (successor === undefined) return { change: 'leaves', node, role: roleOf(member), addresses: internalIPs };
  return {
    change: 'rejoins',
    node,
    role: roleOf(member),
    to: successor.name,
    what: `its machine is named ${successor.name} in the file`,
  };
}

function staying({ name, role }: ClusterNode, board: DraftBoard): NodeChange {
  const [host, cluster] = [board.peekHost(toHostId(name)), board.peek()];
  const isSeen = host !== undefined && cluster.state === 'known';
  const why = role === 'worker' && isSeen ? whyLeftBehind(name, host, cluster.value) : undefined;
  return why === undefined
    ? { change: 'stays', node: name, role }
    : { change: 'strange', node: name, why, isMember: true };
}

function changeOfMember(node: ClusterNode, member: Member, board: DraftBoard): NodeChange {
  const { name, role } = node;
  const { isControlPlane, internalIPs } = member;
  const address = addressesOf(node).find((own) => !internalIPs.includes(own));
  const rejoins = (what: string): Rejoins => ({ change: 'rejoins', node: name, role: roleOf(member), to: name, what });
  if (internalIPs.length > 0 && address !== undefined)
    return rejoins(`the file has the address ${address}, the cluster has ${internalIPs.join(', ')}`);
  const wantedRole = role.replace('-', ' ');
  const otherRole = `it is a ${wantedRole} in the file, and a ${roleOf(member).replace('-', ' ')} in the cluster`;
  // An interrupted join may leave a control plane without its label. `apply` finishes that join.
  if (isControlPlane && role === 'worker') return rejoins(otherRole);
  const reading = board.reading(toHostId(name));
  if (member.hasVanished !== true && joinState(name, role, reading) !== 'foreign') return staying(node, board);
  if (!isControlPlane && role === 'control-plane' && joinState(name, 'worker', reading) === 'joined')
    return rejoins(otherRole);
  if (member.wasLeaving) return rejoins('an earlier run started to remove it from the cluster');
  return hostTraces(reading) === 'none'
    ? { ...rejoins('its machine has no node'), isBare: true }
    : { change: 'strange', node: name, why: whyUnrecognised(name, role, reading), isMember: true };
}
