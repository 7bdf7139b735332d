import type { NodeContext } from '../../../model/cluster.ts';
import type { Content } from '../../../plan/plan.ts';
import { traitsOf, type Planning } from '../../../planners/planning/planning.ts';
import { phaseConfiguration } from '../../../planners/documents/kubeadm-node.ts';
import { restoredMember } from '../../../planners/documents/kubeadm-shared.ts';
import { nodeText, sharedText } from '../../../planners/documents/shared-text.ts';
import type { Adoption } from './adoption.ts';

/**
 * What kubeadm needs for the manifest of a member that does not start a cluster. Undefined if the machine was not seen.
 */
export function etcdConfiguration(
  planning: Planning,
  context: NodeContext,
  image: Adoption['etcdImage'],
): Content | undefined {
  const traits = traitsOf(planning, context);
  return (
    traits &&
    planning.board.texts.contentOf(
      `${nodeText(phaseConfiguration(context, traits))}---\n` +
        sharedText(restoredMember(planning.wide, planning.defaults, planning.release.images[image])),
    )
  );
}
