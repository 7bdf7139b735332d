import { parse } from 'yaml';
import type { PlanJson, PlanStepJson } from '../../../contract/plan.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { EXISTING_CLUSTER } from '../../../model/etcd.ts';

const PROTECTIONS = /etcd-snapshots|snapshot-etcd|certificate-renewal|renew-certificates|^set the mode of /;

function isProtection({ title, file }: PlanStepJson['actions'][number], { texts }: PlanJson): boolean {
  if (PROTECTIONS.test(title)) return true;
  if (file?.before === undefined || !Array.isArray(file.content)) return false;
  const text = (file.content as readonly { readonly text?: string }[]).map((part) => texts[part.text ?? '']).join('');
  const withoutState = (manifest: string): string =>
    JSON.stringify(parse(manifest)).replace(/,"--initial-cluster-state=\w+"/, '');
  const isFlagged =
    file.path === manifestPath('etcd') &&
    text.includes(EXISTING_CLUSTER) &&
    withoutState(text) === withoutState(file.before);
  return isFlagged || (text === file.before && file.mode === '600');
}

/**
 * The steps of a plan, without those that only bring the protections which every cluster gets with its next `apply`.
 * After an adoption, there must be none.
 */
export function beyondProtections(plan: PlanJson): readonly string[] {
  const goalsOf = ({ actions }: PlanStepJson): PlanStepJson['actions'] => actions.filter(({ role }) => role === 'goal');
  const protecting = plan.steps.filter(
    (step) => goalsOf(step).length > 0 && goalsOf(step).every((action) => isProtection(action, plan)),
  );
  const proofs = new Set(protecting.map(({ id }) => id.replace(/\/etcd$/, '/prove')));
  return plan.steps
    .filter((step) => !protecting.includes(step) && !proofs.has(step.id))
    .map(({ id, why }) => `${id}: ${why}`);
}
