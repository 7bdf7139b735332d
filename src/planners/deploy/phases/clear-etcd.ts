import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { departedOf } from '../../../facts/departed-nodes.ts';
import { clusterKey } from '../../../facts/keys.ts';
import type { View } from '../../../facts/snapshot.ts';
import type { Cluster, NodeContext, Role } from '../../../model/cluster.ts';
import { DEFAULT_QUOTA_BYTES, ETCD_ALARMS } from '../../../model/etcd.ts';
import type { FactKey } from '../../../plan/fact.ts';
import { MOST_FULL } from '../../../shell/etcd-shell.ts';
import type { DraftBoard } from '../../board/draft-board.ts';
import { after, byNode, isPlanned, ofNodes, unrefused, type StepHandle } from '../../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../../board/step-types.ts';
import { Turns } from '../../board/turns.ts';
import { isDown, type Removal } from '../../changes/departures.ts';
import { hasVotingRemains, identityProof, planForgottenJoin } from '../../nodes/join.ts';
import { planUnstartedMembers } from '../../nodes/unstarted-members.ts';
import { isControlPlane, joinedControlPlanes, servingNodes } from '../../planning/planning.ts';
import { planDownMembers } from '../../removal/remove-node.ts';
import { offerSavedEtcd } from '../../removal/save-before-removal.ts';
import { planComponent } from '../../settings/plan-components.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/**
 * Removes the members that keep etcd from taking or sparing another one: those that are down,
 * and those of joins that never finished.
 */
export function clearEtcd({
  planning,
  cluster,
  contexts,
  staying,
  isRunning,
  leaving,
  notes,
}: Deployment): Reached<'unstarted' | 'forgottenJoins' | 'removalBasis'> {
  const { board } = planning;
  const unstarted = isRunning ? planUnstartedMembers(planning, contexts, leaving.all) : [];
  const down = leaving.all.filter(isDown);
  const saved =
    down.length > 0
      ? offerSavedEtcd(planning, contexts.filter(isControlPlane), { removals: leaving.all, notes })
      : undefined;
  const downMembers = planDownMembers(board, down, { notes, saved });
  const forgottenJoins = byNode(
    isRunning ? staying.filter((context) => !hasVotingRemains(planning, context)) : [],
    (context) => planForgottenJoin(planning, context),
  );
  const departed = isRunning ? planDeparted(board, leaving.all, cluster.nodes) : undefined;
  const roles = new Map<string, Role>(cluster.nodes.map(({ name, role }) => [name, role]));
  return {
    unstarted,
    forgottenJoins,
    removalBasis: { notes, rules: planning.wide, roles, saved, departed, downMembers },
  };
}

const knownKey = clusterKey('machines that were left as they are', departedOf, (nodes) => Object.keys(nodes).join(' '));

/**
 * Drafts a note about machines that stay as they are, before their Node objects are deleted.
 * If the file has the address of such a machine again, the note loses it.
 */
function planDeparted(board: DraftBoard, removals: readonly Removal[], wanted: Cluster['nodes']): StepHandle {
  const known = board.read(undefined, knownKey) ?? {};
  const found = removals.flatMap(({ node, abandoned }) =>
    abandoned === undefined ? [] : [[node, abandoned] as const],
  );
  const taken = new Set<string>(wanted.map(({ name, address }) => address.openFor(name)));
  const nodes = Object.fromEntries([...Object.entries(known), ...found].filter(([, address]) => !taken.has(address)));
  return board.add({
    id: 'cluster/departed',
    title: 'record machines that stay as they are',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'departed-nodes', nodes })],
  });
}

export const QUOTA_FLAG = 'quota-backend-bytes';

const alarmsKey = clusterKey(
  'alarms of etcd',
  ({ etcdMembers }) => {
    const members = etcdMembers.state === 'known' ? etcdMembers.value : [];
    return ETCD_ALARMS.filter((alarm) => members.some(({ alarms = [] }) => alarms.includes(alarm)));
  },
  (alarms) => alarms.join(' ') || 'none',
);

const FULL = 'etcd has the alarm NOSPACE, so the API accepts no changes';

/**
 * Names the alarms of etcd. If the file's quota leaves room, the members get it and the alarm NOSPACE ends.
 * All later steps wait for that, because most of them write to the API.
 */
export function disarmEtcd(
  { planning, staying, notes, isRunning }: Deployment,
  { prepared }: Reached<'prepared'>,
): object {
  const { board } = planning;
  const alarms = (isRunning ? board.read(undefined, alarmsKey) : undefined) ?? [];
  if (alarms.length === 0) return {};
  const controlPlanes = joinedControlPlanes(planning, staying);
  if (alarms.includes('CORRUPT')) {
    notes.risks.push('etcd has the alarm CORRUPT, and this plan does not end it. kubewright verify shows what to do');
    return {};
  }
  if (board.read(undefined, roomKey(controlPlanes)) !== true) {
    notes.risks.push(
      `${FULL}, and steps that need one fail. First run kubewright etcd defrag, or raise spec.controlPlane.etcd.extraArgs.${QUOTA_FLAG} while all members work`,
    );
    return {};
  }
  notes.risks.push(`${FULL}. The quota of the cluster file leaves room, so this plan disarms the alarm`);
  const needs = after(...unrefused(ofNodes(prepared, controlPlanes).map(({ machine }) => machine)));
  const turns = new Turns(board, { needs, controlPlanes: servingNodes(controlPlanes) });
  for (const context of controlPlanes) {
    const restart = planComponent(planning, context, turns, { component: 'etcd', earlier: [], isEtcdFull: true });
    if (isPlanned(restart)) turns.addMeans(identityProof(context, 'prove-etcd'));
  }
  const disarmed = turns.add({
    id: 'cluster/disarm-etcd',
    title: 'let etcd accept changes again',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'etcd-alarm-absent' })],
  });
  board.hold(after(disarmed));
  return {};
}

/** For etcd, 0 is the default, and a negative quota is none. */
export function quotaOf({ node, wide }: Pick<NodeContext, 'node' | 'wide'>): number {
  const flags = [...wide.args.etcd, ...node.args.openFor(node.name).etcd];
  const quota = Number(flags.findLast(({ name }) => name === QUOTA_FLAG)?.value ?? 0);
  return quota < 0 ? Infinity : quota || DEFAULT_QUOTA_BYTES;
}

function roomKey(controlPlanes: readonly NodeContext[]): FactKey<View, boolean> {
  const quotas = new Map<string, number>(controlPlanes.map((context) => [context.node.name, quotaOf(context)]));
  const hasRoom = ({ name, database }: EtcdMemberFact): boolean =>
    database !== undefined && database.sizeBytes <= MOST_FULL * (quotas.get(name) ?? 0);
  return clusterKey(
    'whether the databases of etcd fit their quotas',
    ({ etcdMembers }) => etcdMembers.state === 'known' && etcdMembers.value.every(hasRoom),
    String,
  );
}
