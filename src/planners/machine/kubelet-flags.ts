import type { Action } from '../../actions/action.ts';
import { familyOf } from '../../catalogue/distributions.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBELET_DROP_IN } from '../../shell/data-folders.ts';
import { goal } from '../board/step-types.ts';
import { hasOtherFlags, kubeletFiles } from '../files/kubelet.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { hostIdOfNode, joinStateOf, traitsOf, type Planning } from '../planning/planning.ts';

/**
 * The action that gives the kubelet of a member other flags. It belongs into the node's turn, so that a wrong flag
 * reaches only one node. Undefined if the preparation writes the flags: before a join, an adoption or an upgrade.
 */
export function kubeletFlagsChange(planning: Planning, context: NodeContext): Planned<Action> | undefined {
  const { board, defaults, isAdopting } = planning;
  const now = board.read(hostIdOfNode(context), fileKey(KUBELET_DROP_IN));
  if (now?.type !== 'file' || now.text === undefined || !hasOtherFlags(now.text, context)) return undefined;
  if (isAdopting === true || joinStateOf(planning, context) !== 'joined' || runsOtherKubelet(planning, context))
    return undefined;
  const traits = traitsOf(planning, context);
  const family = traits && familyOf(traits.platform);
  const wanted = family && kubeletFiles(context, family, defaults).find(({ path }) => path === KUBELET_DROP_IN);
  if (wanted === undefined) return undefined;
  return goal({
    kind: 'kubelet-settings',
    node: context.node.name,
    path: KUBELET_DROP_IN,
    content: board.texts.add(wanted.text),
    was: { sha256: now.sha256, text: now.text },
  });
}
