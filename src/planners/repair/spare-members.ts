import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster, NodeContext } from '../../model/cluster.ts';
import type { QuorumMember } from '../../model/quorum.ts';
import type { Attempt } from '../../rules/damage/choose-remedy.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import { DraftBoard } from '../board/draft-board.ts';
import type { DeployStep } from '../board/step-types.ts';
import { judgeRestart } from '../changes/check-quorum.ts';
import type { DepartureContext, Removal } from '../changes/departures.ts';
import { nodeChanges } from '../changes/node-changes.ts';
import { sortChanges } from '../changes/sort-changes.ts';
import { isControlPlane, type Planning } from '../planning/planning.ts';
import { planDownMembers } from '../removal/remove-node.ts';
import { offerSavedEtcd } from '../removal/save-before-removal.ts';

/** The cluster, and the nodes that the user has named as dead or reinstalled. */
export interface Members extends Partial<Pick<DepartureContext, 'dead' | 'reinstalled'>> {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
}

/** The etcd members after these repairs, if all succeed. One that is down for no known reason may return by itself. */
export function membersAfter(
  attempts: readonly Attempt[],
  damages: readonly Damage[],
  snapshot: Snapshot,
): readonly QuorumMember[] {
  const members = snapshot.cluster.state === 'known' ? snapshot.cluster.value.etcdMembers : undefined;
  const staysDown = ({ name, alarms = [] }: EtcdMemberFact): boolean =>
    attempts.every(({ damage }) => damage.node !== name) &&
    (hostOfNode(snapshot, name).state === 'unreachable' ||
      alarms.includes('CORRUPT') ||
      damages.some(({ node, isDown, isStarting }) => node === name && isDown && isStarting !== true));
  return (members?.state === 'known' ? members.value : []).map((member) => ({
    ...member,
    isHealthy: member.isHealthy || !staysDown(member),
  }));
}

/** The repairs that would wait in vain until etcd can spare their member. */
export function unspared(
  attempts: readonly Attempt[],
  steps: readonly DeployStep[],
  members: readonly QuorumMember[],
): readonly Attempt[] {
  const gates = steps.flatMap((step) => step.gates);
  const nodes = gates.flatMap((gate) => (gate.gate === 'etcd-spared' ? gate.node : []));
  return attempts.filter(
    ({ damage: { node = '' } }) => nodes.includes(node) && !judgeRestart(members, node).isPermitted,
  );
}

/** The control planes that the usual plan would remove as dead. It asks for the same flags and the same proofs. */
export function deadControlPlanes({ cluster, snapshot, dead = new Set(), reinstalled }: Members): readonly Removal[] {
  const board = new DraftBoard(snapshot);
  const said = { cluster, trusted: snapshot.cluster, dead, reinstalled };
  return sortChanges(nodeChanges(cluster, board), board, said).removals.filter(
    ({ role, consent }) => role === 'control-plane' && (consent === 'dead' || consent === 'reinstalled'),
  );
}

/** Returns its risks. All later drafts wait for it. The rest of each removal stays with the usual plan, as after an interruption. */
export function planDeadMembers(
  planning: Planning,
  contexts: readonly NodeContext[],
  removals: readonly Removal[],
  damages: readonly Damage[],
): readonly string[] {
  const notes = { refused: [], risks: [] };
  const works = (context: NodeContext): boolean =>
    isControlPlane(context) && !damages.some(({ node, isDown }) => isDown && node === context.node.name);
  const saved = offerSavedEtcd(planning, contexts.filter(works), { removals, notes });
  planDownMembers(planning.board, removals, { notes, saved });
  return notes.risks;
}
