import type * as PlanMaintenance from './run/plan-maintenance.ts';

export interface RebootVerbs {
  readonly maintenance: () => Promise<Pick<typeof PlanMaintenance, 'planNodeReboots' | 'planNodeCordons'>>;
}

export const rebootVerbs: RebootVerbs = {
  maintenance: () => import('./run/plan-maintenance.ts'),
};
