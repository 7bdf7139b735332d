import { adoptionStateOf, OWN_CONFIG_MAP } from '../../../../facts/adoption/adoption-state.ts';
import type { Present } from './machine.ts';

/** Whether `apply` runs on this cluster. It does not during an adoption. */
export function isManaged({ cluster }: Present): boolean {
  return cluster?.configMaps[OWN_CONFIG_MAP] !== undefined && ['none', 'finished'].includes(adoptionStateOf(cluster));
}

/** Advice for damage that `apply` repairs (docs/repair.md). Other clusters get only the manual steps. */
export function applyFirst(view: Present, effect: string, byHand: string): string {
  return isManaged(view) ? `run kubewright apply, which ${effect}. If the finding stays, ${byHand}` : byHand;
}

export const RESTORES_FLAGS = 'restores the flags of the cluster file';
