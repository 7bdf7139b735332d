import type { AddonConsent } from '../../../../app/consents/addon-consents.ts';
import type { AddonChangeJson, ObjectChangeJson } from '../../../../contract/addon-change.ts';
import type { ChangeJson, PlanJson } from '../../../../contract/plan.ts';
import { AppError } from '../../../../errors/app-error.ts';

/** A hand-over is a deployment, and must not carry out other edits of the file on the way. Throws `refused`. */
export function refuseOtherChanges({ changes = [], addons = [] }: PlanJson, names: readonly string[]): void {
  const details = [
    ...changes.map(subjectOf),
    ...addons.filter(({ name }) => !names.includes(name)).map(({ name }) => `the add-on ${name}`),
  ];
  if (details.length > 0)
    throw new AppError('refused', 'the cluster differs from its file in other ways too; nothing was changed', {
      details: [...new Set(details)],
      hint: 'run kubewright apply first, or undo these edits',
    });
}

function subjectOf(change: ChangeJson): string {
  if (change.change === 'setting') return change.field;
  return change.change === 'version' ? 'spec.kubernetes.version' : `the node ${change.node}`;
}

/** The command itself allows a new owner. Anything more that the API server's dry run shows needs `--allow`. */
export function consentsForEffects(addons: readonly AddonChangeJson[]): readonly AddonConsent[] {
  return addons.flatMap(({ name, objects }) =>
    objects.flatMap(effectOf).map((why) => ({ code: 'take-over' as const, addon: name, why })),
  );
}

function effectOf({ object, change, fields = [], restarts, unchecked }: ObjectChangeJson): readonly string[] {
  if (change === 'keep') return [];
  if (change !== 'update') return [`the hand-over would ${change} ${object}`];
  const paths = fields.map(({ path }) => path).filter((path) => !path.startsWith('metadata.'));
  const some = `${paths.slice(0, 3).join(', ')}${paths.length > 3 ? ' and more' : ''}` || 'random fields';
  if (restarts === true) return [`the pods of ${object} would restart, because of ${some}`];
  if (paths.length > 0) return [`${object} would change in ${some}`];
  return unchecked === undefined ? [] : [`${object} could not be compared: ${unchecked}`];
}
