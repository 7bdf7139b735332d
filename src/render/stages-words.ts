import type { PlanJson } from '../contract/plan.ts';

/** One line about the plans that follow this one. Empty if it reaches the state in the cluster file. */
export function stagesWords({ stages = [], isRepair }: Pick<PlanJson, 'stages' | 'isRepair'>): readonly string[] {
  if (isRepair) return ['this plan only repairs. apply then looks again, and plans all other changes'];
  const [version, ...following] = stages;
  if (version === undefined || following.length === 0) return [];
  return [
    `this plan upgrades the cluster to ${version}. apply verifies that, then plans the upgrade to ${following.join(', then to ')}`,
  ];
}
