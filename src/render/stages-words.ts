import type { PlanJson } from '../contract/plan.ts';

/** One line about the versions that follow this plan. Empty if it reaches the version in the cluster file. */
export function stagesWords({ stages = [] }: Pick<PlanJson, 'stages'>): readonly string[] {
  const [version, ...following] = stages;
  if (version === undefined || following.length === 0) return [];
  return [
    `this plan upgrades the cluster to ${version}. ` +
      `apply verifies that, then plans the upgrade to ${following.join(', then to ')}`,
  ];
}
