export const rebootVerbs = {
  maintenance: () => import('./run/plan-maintenance.ts'),
};
