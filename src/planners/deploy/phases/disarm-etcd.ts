import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { clusterKey } from '../../../facts/keys.ts';
import type { View } from '../../../facts/snapshot.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { DEFAULT_QUOTA_BYTES, ETCD_ALARMS } from '../../../model/etcd-database.ts';
import type { FactKey } from '../../../plan/fact.ts';
import { MOST_FULL } from '../../../shell/etcd-shell.ts';
import { after, isPlanned, ofNodes, unrefused } from '../../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../../board/step-types.ts';
import { Turns } from '../../board/turns.ts';
import { identityProof } from '../../nodes/join.ts';
import { joinedControlPlanes, servingNodes } from '../../planning/planning.ts';
import { planComponent } from '../../settings/plan-components.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

const QUOTA_FLAG = 'quota-backend-bytes';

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
      `${FULL}, and steps that need one fail. First run kubewright etcd defrag, ` +
        `or raise spec.controlPlane.etcd.extraArgs.${QUOTA_FLAG} while all members work`,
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
function quotaOf({ node, wide }: NodeContext): number {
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
