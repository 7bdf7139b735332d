import { adoptionStateKey } from '../../facts/adoption/adoption-state.ts';
import { fileKey } from '../../facts/keys.ts';
import { CONTAINERD_PROGRAM, isFromStore } from '../../facts/runtime-program.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';

/** Whether an adopted node still has the containerd from before. Only an upgrade replaces it, after a drain. */
export function hasForeignRuntime(planning: Planning, context: NodeContext): boolean {
  const { board, isAdopting } = planning;
  if (isAdopting === true) return true;
  if (joinStateOf(planning, context) !== 'joined') return false;
  const program = board.read(hostIdOfNode(context), fileKey(CONTAINERD_PROGRAM));
  if (program === undefined || isFromStore(program)) return false;
  return (board.read(undefined, adoptionStateKey) ?? 'none') !== 'none';
}
