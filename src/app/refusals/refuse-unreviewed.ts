import type { PlanJson, PlanStepJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { APPLIED_COPY } from '../../shell/remote-paths.ts';

const SHOWN = 10;

/**
 * Throws `refused` if a plan does something that the reviewed plan does not contain. It may do less, so that an
 * interrupted run can continue. The error names the facts that have changed since the review.
 */
export function refuseUnreviewed(plan: PlanJson, reviewed: PlanJson): void {
  const others = [
    ...(plan.cluster === reviewed.cluster ? [] : [`the reviewed plan is for the cluster ${reviewed.cluster}`]),
    ...unreviewedOf(plan.steps, reviewed),
  ];
  if (others.length === 0) return;
  throw new AppError('refused', 'this plan is not the reviewed one', {
    changed: 'nothing',
    details: [...shorten(others), ...shorten(changesSince(plan, reviewed))],
    hint: 'review the new plan: kubewright plan --details',
  });
}

/** One line for each of these steps, or of their actions, that the reviewed plan lacks. */
export function unreviewedOf(steps: readonly PlanStepJson[], reviewed: PlanJson): readonly string[] {
  const before = new Map(reviewed.steps.map((step) => [step.id, step]));
  // Batches have other nodes after an interruption, so the review of a drain holds in any step.
  const drains = new Set(reviewed.steps.flatMap(({ actions }) => actions.filter(isDrain).map(canonicalJson)));
  // The start of a node ends with the same clean-up, unless it is interrupted.
  const tidied = new Set(
    reviewed.steps.map(({ id }) => id.replace(/\/(init|join)$/, '/tidy')).filter((id) => !before.has(id)),
  );
  return steps.flatMap((step) => {
    if (tidied.has(step.id)) return [];
    const actions = step.actions.filter((action) => !isDrain(action) || !drains.has(canonicalJson(action)));
    return unreviewedIn({ ...step, actions }, before.get(step.id) ?? before.get(formerId(step)));
  });
}

const isDrain = ({ kind }: PlanStepJson['actions'][number]): boolean => kind === 'node-drained';

/** The id of the step that has these actions in plans of earlier versions. */
const formerId = ({ id }: PlanStepJson): string =>
  id === 'cluster/defaults' ? 'cluster/dns' : id.replace(/\/forget-join$/, '/forget');

/** These belong to the change that they accompany. Plans of earlier versions have only that change. */
const IMPLIED: ReadonlySet<string> = new Set([
  'etcd-handed-over',
  'pod-tried',
  'pod-starts',
  'authors-recorded',
  'entry-recorded',
  'way-back-armed',
  'login-checked',
  'upload-tried',
  'change-kept',
  'file-recorded',
  'attempt-noted',
  'attempts-closed',
  // After an interruption, the nodes that are left get their token and their CA in other steps.
  'token-generate',
  'token-create',
  'read-files',
]);

function unreviewedIn(step: PlanStepJson, reviewed: PlanStepJson | undefined): readonly string[] {
  // A proof changes nothing, so it needs no review.
  const actions = step.actions.filter(({ kind, file }) => !IMPLIED.has(kind) && file?.path !== APPLIED_COPY);
  if (actions.length === 0) return [];
  if (reviewed === undefined) return [`not reviewed: ${step.id}: ${step.title}`];
  // After an interruption, the new key is read where it is, instead of made anywhere.
  if (step.actions.every(({ kind }) => kind === 'encryption-secret')) return [];
  if (canonicalJson(step.on) !== canonicalJson(reviewed.on)) return [`not reviewed: ${step.id} on another node`];
  const known = new Set(reviewed.actions.map(comparedText));
  return actions
    .filter((action) => !known.has(comparedText(action)))
    .map(({ title }) => `not reviewed: ${step.id}: ${title}`);
}

/** Its file says what `kubeadm init` creates. The command skips more phases once another founder has finished. */
const comparedText = (action: PlanStepJson['actions'][number]): string =>
  canonicalJson(action.kind === 'kubeadm-init' ? { ...action, command: '' } : action);

/** What the planner read differently this time. */
function changesSince({ desired, basis }: PlanJson, reviewed: PlanJson): readonly string[] {
  const before = new Map(reviewed.basis.map((relied) => [keyOf(relied), relied]));
  return [
    ...(desired === reviewed.desired ? [] : ['changed since: the cluster file']),
    ...basis.flatMap((relied) => {
      const was = before.get(keyOf(relied));
      if (was === undefined || was.digest === relied.digest) return [];
      return [
        `changed since: ${relied.lane === undefined ? '' : `${relied.lane}: `}${relied.fact}` +
          (was.shown === relied.shown ? '' : `: was ${was.shown}; is now ${relied.shown}`),
      ];
    }),
  ];
}

const keyOf = ({ lane = '', fact }: PlanJson['basis'][number]): string => `${lane}\n${fact}`;

export function shorten(lines: readonly string[]): readonly string[] {
  return lines.length <= SHOWN ? lines : [...lines.slice(0, SHOWN), `and ${lines.length - SHOWN} more`];
}
