import { clusterKey } from '../../../facts/keys.ts';
import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { contextOf, type Cluster } from '../../../model/cluster.ts';
import { judgeQuorum } from '../../../model/quorum.ts';
import { toHostId } from '../../../plan/plan.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { DraftBoard } from '../../../planners/board/draft-board.ts';
import { servingNodes } from '../../../planners/planning/planning.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan } from '../../../planners/board/step-types.ts';

export interface DefragmentationInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
}

export type DefragmentationAnswer =
  /** `others`: members without a control plane in the cluster file. kubewright cannot defragment them. */
  | { readonly plan: DeployPlan; readonly others: readonly string[] }
  | { readonly obstacle: { readonly why: string; readonly hint: string } };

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
  const obstacle = obstacleIn(members);
  if (obstacle !== undefined) return { obstacle };
  const isFull = members.some(({ alarms = [] }) => alarms.includes('NOSPACE'));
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
  for (const { context } of [...own].sort(
    (a, b) => Number(a.member.isLeader) - Number(b.member.isLeader) || a.member.name.localeCompare(b.member.name),
  )) {
    const { name } = context.node;
    turns.add({
      id: `${name}/defragment-etcd`,
      title: 'defragment the database of etcd',
      on: { hostId: toHostId(name) },
      actions: [goal({ kind: 'etcd-defragmented', node: name })],
    });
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

/** Why no member may stop answering now. The gates check again before each step. */
function obstacleIn(members: readonly EtcdMemberFact[]): { readonly why: string; readonly hint: string } | undefined {
  const corrupt = members.filter(({ alarms = [] }) => alarms.includes('CORRUPT'));
  if (corrupt.length > 0)
    return {
      why: `the data of etcd on ${corrupt.map(({ name }) => name).join(', ')} is corrupt, and a defragmentation does not repair it`,
      hint: 'run kubewright verify, which shows what to do',
    };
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
