import type { Action } from '../../actions/action.ts';
import type { Planned } from '../../plan/plan.ts';
import { means } from '../board/step-types.ts';

/** Actions that restart the kubelet of a node. Their step fails if the kubelet ends pods, so that no further node loses any. */
export function keepingPods(node: string, actions: readonly Planned<Action>[]): readonly Planned<Action>[] {
  return [means({ kind: 'pods-noted', node }), ...actions, means({ kind: 'pods-kept', node })];
}
