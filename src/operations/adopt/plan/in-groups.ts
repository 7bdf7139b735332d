import type { NodeContext } from '../../../model/cluster.ts';
import type { Turns } from '../../../planners/board/turns.ts';
import { isControlPlane } from '../../../planners/planning/planning.ts';

/** A fault that shows on workers reaches at most this share of them. */
const GROUPS = 10;

/** Drafts steps that keep containers running: on one control plane after another, then on the workers in groups. */
export function inGroups<T extends { readonly context: NodeContext }>(
  turns: Turns,
  nodes: readonly T[],
  plan: (node: T, turns: Turns) => void,
): void {
  const workers = nodes.filter(({ context }) => !isControlPlane(context));
  for (const node of nodes) if (isControlPlane(node.context)) plan(node, turns);
  turns.inBatches(workers, Math.ceil(workers.length / GROUPS), plan);
}
