import { kindOf } from '../../actions/kinds.ts';
import { AppError } from '../../errors/app-error.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { shorten, unreviewedOf } from './refuse-unreviewed.ts';

/** Only reviewed steps, waits and checks may follow a reviewed repair. */
export function refuseUnreviewedRest(plan: DeployPlan, { steps, faults = [] }: PlanJson, reviewed: PlanJson): void {
  const waits = plan.steps.filter(({ actions }) => actions.every(({ action }) => kindOf(action).onlyWaits()));
  const waiting = new Set<string>(waits.map(({ id }) => id));
  const work = steps.filter(({ id }) => !waiting.has(id));
  const left = unreviewedOf(work, reviewed);
  if (left.length === 0) return;
  const ofBroken = faults.some(({ node }) => node)
    ? '. If it has only the same repair again, put a broken worker on hold, or run apply without --plan'
    : '';
  throw new AppError('refused', 'the remaining steps need a new plan', {
    details: [...faults.map(({ title, fix }) => `${title}: ${fix}`), ...shorten(left)],
    hint: `review the new plan: kubewright plan --details${ofBroken}`,
  });
}
