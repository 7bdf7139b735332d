import { AppError } from '../../errors/app-error.ts';
import { adoptionStateOf, type AdoptionState } from '../../facts/adoption/adoption-state.ts';
import type { Snapshot } from '../../facts/snapshot.ts';

const HINTS: Readonly<Partial<Record<AdoptionState, string>>> = {
  begun: 'continue with kubewright adopt, or roll back with kubewright adopt --undo',
  converted: 'run kubewright adopt --finish first. After that, the adoption cannot be undone',
  undoing: 'run kubewright adopt --undo',
  finishing: 'run kubewright adopt --finish',
};

/**
 * Throws `refused` if an adoption is in one of these states.
 * `--undo` could not take back other changes, and a removal would start the old units.
 */
export function refuseDuringAdoption(
  { cluster }: Snapshot,
  states: readonly AdoptionState[] = ['begun', 'converted', 'undoing', 'finishing'],
): void {
  const state = cluster.state === 'known' ? adoptionStateOf(cluster.value) : 'none';
  const hint = states.includes(state) ? HINTS[state] : undefined;
  if (hint !== undefined)
    throw new AppError('refused', 'the adoption of this cluster is not finished', { changed: 'nothing', hint });
}
