import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { changedFields, fieldsIn, withPlainData } from './object-fields.ts';
import type { FieldRef, Rendering } from './rendering.ts';
import type { withoutSecretKeys } from './secret-keys.ts';

export const fieldId = ({ object, path }: FieldRef): string => `${identityOf(object)} ${path}`;

/** Fields of the first objects that the others do not have with the same value. */
export function differences(
  objects: readonly ApiObject[],
  others: readonly ApiObject[],
  rewrite: typeof withoutSecretKeys = (paths) => paths,
): readonly FieldRef[] {
  const byIdentity = new Map(others.map((object) => [identityOf(refOf(object)), object]));
  return objects.flatMap((object) => {
    const other = byIdentity.get(identityOf(refOf(object)));
    if (JSON.stringify(other) === JSON.stringify(object)) return [];
    const [theirs, own] = [fieldsIn(other === undefined ? {} : withPlainData(other)), fieldsIn(withPlainData(object))];
    const paths = changedFields(theirs, own).map(({ path }) => path);
    return rewrite(paths, theirs, own).map((path) => ({ object: refOf(object), path }));
  });
}

/** The fields in which two renderings of a chart differ, apart from the random ones. */
export function lastingDifferences(one: Rendering, other: Rendering): readonly FieldRef[] {
  const random = new Set([...one.random, ...other.random].map(fieldId));
  const all = [...differences(one.others, other.others), ...differences(other.others, one.others)];
  return all.filter((field) => !random.has(fieldId(field)));
}
