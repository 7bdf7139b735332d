import { kindOf } from '../../actions/kinds.ts';
import { toJson } from '../plans/plan-json.ts';
import type { PlannedCluster } from './plan-context.ts';

/**
 * A preview of the repair of workers, followed by the plan that `apply` makes if that repair fails. With only the repair
 * in each reviewed plan, a worker that stays broken would block all other changes. `apply` still runs two plans.
 */
export function repairWithRest(repair: PlannedCluster, rest: PlannedCluster): PlannedCluster {
  const { attempts = [] } = repair;
  const isOfWorkers = (step: string): boolean => attempts.some(({ damage }) => step.startsWith(`${damage.node}/`));
  const work = rest.plan.steps.filter(({ actions }) => actions.some(({ action }) => !kindOf(action).onlyWaits()));
  // Without a change of the file, the steps of these workers would only repeat their repair.
  const hasChanges = [rest.json.changes, rest.json.settings].some((list = []) => list.length > 0);
  if (!work.some(({ id }) => hasChanges || !isOfWorkers(id))) return repair;

  const repaired = repair.plan.steps.map(({ id }) => ({ step: id, when: 'finished' }) as const);
  // Both plans may renew the certificate of a kubelet, in steps with the same IDs.
  const later = rest.plan.steps
    .filter(({ id }) => !repaired.some(({ step }) => step === id))
    .map((step) => (step.needs.length === 0 ? { ...step, needs: repaired } : step));
  const plan = {
    ...rest.plan,
    steps: [...repair.plan.steps, ...later],
    texts: { ...repair.plan.texts, ...rest.plan.texts },
  };
  const allow = [...(repair.json.allow ?? []), ...(rest.json.allow ?? [])];
  return {
    ...rest,
    plan,
    json: { ...rest.json, ...toJson(rest.json.cluster, plan), faults: repair.json.faults, allow },
    consentsNeeded: [...repair.consentsNeeded, ...rest.consentsNeeded],
    // These steps are skipped only if the repair fails, so they must not fail `plan`.
    refused: rest.refused.filter(({ id, isImplied }) => !isOfWorkers(id) && isImplied !== true),
  };
}
