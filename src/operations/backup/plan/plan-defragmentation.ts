import { clusterKey } from '../../../facts/keys.ts';
import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { contextOf, type Cluster, type NodeContext } from '../../../model/cluster.ts';
import { hasQuorum, judgeQuorum } from '../../../model/quorum.ts';
import { toHostId } from '../../../plan/plan.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { DraftBoard } from '../../../planners/board/draft-board.ts';
import { servingNodes } from '../../../planners/planning/planning.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan, type Draft } from '../../../planners/board/step-types.ts';
import { MOST_FULL } from '../../../shell/etcd-shell.ts';

export interface DefragmentationInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
}

interface Obstacle {
  readonly why: string;
  readonly hint: string;
  /** As in `Advice`. */
  readonly command?: string;
}

export type DefragmentationAnswer =
  /** `others`: members without a control plane in the cluster file. kubewright cannot defragment them. */
  { readonly plan: DeployPlan; readonly others: readonly string[] } | { readonly obstacle: Obstacle };

const membersKey = clusterKey(
  'etcd members with their leader and alarms',
  ({ etcdMembers }): readonly EtcdMemberFact[] => (etcdMembers.state === 'known' ? etcdMembers.value : []),
  (members) =>
    members
      .map(({ name, isLeader, isHealthy, alarms = [] }) =>
        [name, ...(isLeader ? ['leads'] : []), ...(isHealthy ? [] : ['down']), ...alarms].join(' '),
      )
      .join(', '),
);

/**
 * Plans the defragmentation of all etcd members that gain enough by it, one after another and the leader last.
 * If etcd has reached its quota, the plan first removes old revisions, and disarms the alarm at the end. Pure.
 */
export function planDefragmentation({ cluster, desired, snapshot }: DefragmentationInput): DefragmentationAnswer {
  const board = new DraftBoard(snapshot);
  const members = board.read(undefined, membersKey) ?? [];
  const isFull = members.some(({ alarms = [] }) => alarms.includes('NOSPACE'));
  const unspared = whyNoneIsSpared(members);
  // A pause costs a full etcd no write, and a lost member can only be removed after the alarm has ended.
  const isLastResort = unspared !== undefined && isFull && canWrite(members);
  const obstacle = whyCorrupt(members) ?? (isLastResort ? undefined : unspared);
  if (obstacle !== undefined) return { obstacle };
  const own = members.flatMap((member) => {
    const node = cluster.nodes.find(({ name, role }) => name === member.name && role === 'control-plane');
    return node === undefined ? [] : [{ member, context: contextOf(cluster, node) }];
  });
  const turns = new Turns(board, { controlPlanes: servingNodes(own.map(({ context }) => context)) });
  if (isFull)
    turns.addMeans({
      id: 'cluster/compact-etcd',
      title: 'remove old revisions from etcd',
      on: { anyOf: CONTROL_PLANES },
      actions: [means({ kind: 'etcd-compacted' })],
    });
  for (const { member, context } of [...own].sort(
    (a, b) => Number(a.member.isLeader) - Number(b.member.isLeader) || a.member.name.localeCompare(b.member.name),
  )) {
    if (!isLastResort) turns.add(defragmentation(context.node.name));
    else if (member.isHealthy && !hasRoom(member)) planLastResort(board, turns, context);
  }
  turns.add({
    id: 'cluster/disarm-etcd',
    title: 'let etcd accept changes again',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'etcd-alarm-absent' })],
  });
  const others = members.filter((member) => !own.some((each) => each.member === member));
  return { plan: board.plan(desired), others: others.map(({ name, id }) => name || id) };
}

function defragmentation(node: string): Draft {
  return {
    id: `${node}/defragment-etcd`,
    title: 'defragment the database of etcd',
    on: { hostId: toHostId(node) },
    actions: [goal({ kind: 'etcd-defragmented', node })],
  };
}

/** The step has none of the usual gates, because they wait until etcd can spare the member. */
function planLastResort(board: DraftBoard, turns: Turns, context: NodeContext): void {
  const { name: node } = context.node;
  const { actions, ...draft } = defragmentation(node);
  const alone = new Turns(board, { needs: turns.needs(), controlPlanes: servingNodes([context]) });
  turns.waitFor(alone.add({ ...draft, actions: [means({ kind: 'etcd-handed-over', node }), ...actions] }));
}

/** etcd compares its quota with the size of the file, which a compaction does not change. */
const hasRoom = ({ database }: EtcdMemberFact): boolean =>
  database?.quotaBytes !== undefined && database.sizeBytes <= MOST_FULL * database.quotaBytes;

function canWrite(members: readonly EtcdMemberFact[]): boolean {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return hasQuorum(voters.length, voters.filter(({ isHealthy }) => isHealthy).length);
}

function whyCorrupt(members: readonly EtcdMemberFact[]): Obstacle | undefined {
  const corrupt = members.filter(({ alarms = [] }) => alarms.includes('CORRUPT'));
  if (corrupt.length === 0) return undefined;
  return {
    why: `the data of etcd on ${corrupt.map(({ name }) => name).join(', ')} is corrupt, and a defragmentation does not repair it`,
    hint: 'run kubewright verify, which shows what to do',
    command: 'kubewright verify',
  };
}

/** Why no member may stop answering now. The gates check again before each step. */
function whyNoneIsSpared(members: readonly EtcdMemberFact[]): Obstacle | undefined {
  for (const own of members.filter(({ isHealthy }) => isHealthy)) {
    const verdict = judgeQuorum(members, { change: 'stops', node: own.name, isOwn: (member) => member === own });
    if (!verdict.isPermitted)
      return {
        why: verdict.why,
        hint: 'repair the members that are down, then run the command again. kubewright status shows them',
      };
  }
  return undefined;
}
