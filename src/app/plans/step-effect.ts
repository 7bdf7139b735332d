import { kindOf } from '../../actions/kinds.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';

/** The effect of a step on users of the cluster, for programs that read a plan. */
export interface StepEffect {
  /** `service`: services of that node restart, or do not answer for a moment. `node`: everything on it stops. */
  readonly disruption: 'none' | 'service' | 'node';
  readonly etcdMembers: number;
}

export function effectOf({ actions }: Pick<DeployStep, 'actions'>): StepEffect {
  const kinds = actions.map(({ action }) => kindOf(action));
  const etcdMembers = kinds.reduce((sum, kind) => sum + kind.members(), 0);
  if (kinds.some((kind) => kind.interrupts() === 'node')) return { disruption: 'node', etcdMembers };
  const pauses = kinds.some((kind) => (kind.interrupts() ?? kind.details().restarts) !== undefined);
  return { disruption: pauses ? 'service' : 'none', etcdMembers };
}
