import { planProxy } from './endpoint.ts';
import { CA_STEP, PKI_STEP, TOKEN_STEP } from './init.ts';
import { joinStep, planJoin, proveStep } from './join.ts';
import type { Rejoin } from './moving-control-planes.ts';
import { planNodeSettings } from './plan-node-settings.ts';
import { planPrepare, prepareStep } from './prepare.ts';
import type { QuorumNotes } from './remove-node.ts';
import { forgetStep, hasRemovalSteps, planRemoval } from './remove-node.ts';
import { resetStep } from './reset/plan-machine-reset.ts';
import type { Scene } from './scene.ts';
import { after } from './step-types.ts';

interface Rejoining {
  /** Steps that come first. */
  readonly before: readonly string[];
  readonly api: readonly string[];
  /** Nodes that stay in the cluster as they are. */
  readonly members: readonly string[];
  readonly notes: QuorumNotes;
  /** Control planes get other addresses. */
  readonly areMoving: boolean;
}

/**
 * Drafts nodes that leave and join again, one after another. Each has joined and is proven before the next one leaves, so that the others keep the quorum and take its pods.
 */
export function planRejoins(scene: Scene, rejoins: readonly Rejoin[], { before, api, members, notes, areMoving }: Rejoining): void {
  let earlier = before;
  for (const { removal, context } of rejoins) {
    const { name, role } = context.node;
    planRemoval(scene.board, removal, { needs: after(...earlier), members, notes });
    planPrepare(scene, context, { needs: after(...earlier, resetStep(removal.node)) });
    planProxy(scene, context, after(CA_STEP));
    const secrets = role === 'control-plane' ? [TOKEN_STEP, CA_STEP, PKI_STEP] : [TOKEN_STEP, CA_STEP];
    planJoin(scene, context, { needs: after(...secrets, ...earlier, forgetStep(removal.node)), api, areMoving });
    planNodeSettings(scene, context, after(...api));
    rejectHalfRejoin(scene, removal.node, name, notes);
    // If the removal is refused, the node still counts as joined. So only that step stops the next one.
    earlier = [forgetStep(removal.node), joinStep(name), proveStep(name)];
  }
}

/** Rejects the plan if a node would start to leave, and could not come back. */
function rejectHalfRejoin({ board }: Scene, node: string, name: string, notes: QuorumNotes): void {
  const steps = [resetStep(node), forgetStep(node), prepareStep(name), joinStep(name)];
  const refused = board.refused().find(({ id }) => steps.includes(id));
  if (refused !== undefined && hasRemovalSteps(board, node))
    notes.refused.push({ where: `node ${node}`, why: `it would leave, and could not join again. ${refused.id} is skipped: ${refused.why}` });
}
