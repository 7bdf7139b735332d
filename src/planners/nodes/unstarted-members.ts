import { hostTraces } from '../../facts/join-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { isPlanned, type StepHandle } from '../board/step-handle.ts';
import type { Removal } from '../changes/departures.ts';
import { joinStateOf, hostIdOfNode, peerURLOf, type Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, QUORUM_DEADLINE_MS, goal } from '../board/step-types.ts';

/** An etcd member that a join has added, and whose machine is gone. etcd takes no other member until it is removed. */
export interface UnstartedMember {
  readonly address: string;
  /** The step that removes it. */
  readonly step: StepHandle;
  /** No node of the file has its address. Somebody else may be adding it, so the user must allow the removal. */
  readonly isForeign: boolean;
}

/**
 * A member has no name before its first start. A learner that has started counts too if it is down and has no Node
 * object, because no removal of a node finds it.
 */
const unstartedKey = clusterKey(
  'peer URLs of etcd members that never joined',
  ({ etcdMembers, nodes }): readonly string[] =>
    (etcdMembers.state === 'known' ? etcdMembers.value : [])
      .filter(({ name, isLearner, isHealthy }) => name === '' || (isLearner && !isHealthy && !(name in nodes)))
      .flatMap(({ peerURLs }) => peerURLs.slice(0, 1).filter((url) => URL.canParse(url))),
  (urls) => urls.join(' '),
);

/**
 * Drafts the removal of members whose machines were replaced during their join.
 * A member at a foreign address stays unless it blocks a join of this plan.
 */
export function planUnstartedMembers(
  planning: Planning,
  contexts: readonly NodeContext[],
  removals: readonly Removal[],
): readonly UnstartedMember[] {
  const { board } = planning;
  const isLeftOut = ({ node }: NodeContext): boolean => planning.board.account.isLeftOut(node.name);
  const joinsAgain = ({ node }: NodeContext): boolean => removals.some(({ successor }) => successor === node.name);
  const joinsEtcd = (context: NodeContext): boolean =>
    context.node.role === 'control-plane' &&
    !isLeftOut(context) &&
    (joinsAgain(context) || ['absent', 'partial'].includes(joinStateOf(planning, context)));
  return (board.read(undefined, unstartedKey) ?? []).flatMap((peerURL) => {
    const owner = contexts.find(({ node }) => peerURLOf(node.address.openFor(node.name)) === peerURL);
    const isWanted =
      owner === undefined
        ? contexts.some(joinsEtcd)
        : !isLeftOut(owner) && (joinsAgain(owner) || hasNoMember(planning, owner));
    if (!isWanted) return [];
    // The action and the gate also match members by name. No name of a node has a port.
    const { hostname: address, host: node } = new URL(peerURL);
    const step = board.add({
      id: `cluster/remove-member-${address}`,
      title: `remove the etcd member at ${address}, which never finished its join`,
      on: { anyOf: CONTROL_PLANES },
      gates: [{ gate: 'etcd-removable', node, peerURL, deadlineMs: QUORUM_DEADLINE_MS }],
      actions: [goal({ kind: 'member-absent', node, peerURL, isUnstarted: true })],
    });
    return isPlanned(step) ? [{ address, step, isForeign: owner === undefined }] : [];
  });
}

/**
 * Whether the machine at this address will never start the member.
 * If it still has its interrupted join, `join.ts` repairs both.
 */
function hasNoMember(planning: Planning, context: NodeContext): boolean {
  const state = joinStateOf(planning, context);
  if (state === 'partial') return false;
  return (
    hostTraces(planning.board.reading(hostIdOfNode(context))) === 'none' ||
    (state === 'joined' && context.node.role === 'worker')
  );
}
