import { parseAllDocuments } from 'yaml';
import type { AddonChangeJson, FieldChangeJson, ObjectChangeJson } from '../../contract/addon-change.ts';
import { nameOfObject } from '../../facts/addon-objects.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { isWorkload, objectWords, refOf, type ApiObject } from '../../model/api-object.ts';
import { isWithin } from '../../planners/built-ins/is-within.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { managersOf } from './field-sets.ts';
import { mergeApplied } from './merge-applied.ts';
import { changedFields, fieldsIn, shownFields } from './object-fields.ts';

/**
 * The fields of built-in add-ons that a plan changes in a running cluster.
 * The look at the cluster has read their objects already.
 */
export function builtInChanges({ steps, texts }: DeployPlan, { cluster }: Snapshot): readonly AddonChangeJson[] {
  const seen = cluster.state === 'known' ? cluster.value.objects : undefined;
  if (seen === undefined) return [];
  return steps
    .flatMap(({ actions }) => actions)
    .flatMap(({ role, action }): readonly AddonChangeJson[] => {
      if (action.kind !== 'objects' || role !== 'goal') return [];
      const applied = parseAllDocuments(texts[action.objects.text] ?? '').map(
        (document) => document.toJS() as ApiObject,
      );
      const objects = applied.flatMap((object) => builtInChange(object, seen[nameOfObject(object)]));
      const isDrift = action.changed !== undefined;
      const operation = isDrift
        ? 'repair'
        : objects.length === applied.length && objects.every(({ change }) => change === 'create')
          ? 'install'
          : 'upgrade';
      const why = isDrift
        ? 'somebody has changed its objects in the cluster'
        : operation === 'install'
          ? 'the cluster does not have it yet'
          : 'the cluster file or kubewright has other objects for it';
      return objects.length === 0
        ? []
        : [{ name: action.title, operation, why, objects, regenerated: [], hooks: [], notes: [] }];
    });
}

/** `live` is null if the object does not exist, and undefined if it was not read. */
export function builtInChange(object: ApiObject, live: object | null | undefined): readonly ObjectChangeJson[] {
  const words = objectWords(refOf(object));
  if (live === undefined || live === null) return live === null ? [{ object: words, change: 'create' }] : [];
  const fields = [...(isWithin(live, object) ? [] : writtenFields(object, live)), ...leavingFields(object, live)];
  if (fields.length === 0 && isWithin(live, object)) return [];
  const restarts = isWorkload(object) && fields.some(({ path }) => path.startsWith('spec.template.'));
  return [{ object: words, change: 'update', ...shownFields(fields, () => false), ...(restarts && { restarts }) }];
}

/** Other fields come from the API server, which also omits empty values. */
function writtenFields(object: ApiObject, live: object): readonly FieldChangeJson[] {
  return changedFields(fieldsIn(live), fieldsIn(object)).filter(
    ({ from, to }) => to !== undefined && !(from === undefined && isWithin(undefined, JSON.parse(to))) && to !== '{}',
  );
}

/** References are replaced as a whole, and the API server completes them again. */
const DEFAULTED = /\.(apiVersion|apiGroup|divisor)$/;

/** Fields that kubewright has applied earlier, and no longer has. */
function leavingFields(object: ApiObject, live: object): readonly FieldChangeJson[] {
  if (!managersOf(live).some(({ manager }) => manager === 'kubewright')) return [];
  return changedFields(fieldsIn(live), fieldsIn(mergeApplied(live, object, 'kubewright'))).filter(
    ({ path, from, to }) => to === undefined && from !== '{}' && !DEFAULTED.test(path),
  );
}
