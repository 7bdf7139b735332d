import { isFields, type Fields } from '../../../util/fields.ts';
import { differingFields, type CountsAsNothing } from '../../../planners/settings/differing-fields.ts';

const nested = (path: readonly string[], value: unknown): Fields =>
  path.reduceRight<unknown>((inner, key) => ({ [key]: inner }), value) as Fields;

/**
 * A configuration without the zeros that Go writes for fields that nobody has set, and without the fields that have one
 * of these values, by their paths.
 */
export function meantFields(
  fields: Fields,
  zeros: CountsAsNothing,
  usual: Fields,
  above: readonly string[] = [],
): Fields {
  const entries = Object.entries(fields).flatMap(([key, value]) => {
    const path = [...above, key];
    const meant = isFields(value) ? meantFields(value, zeros, usual, path) : value;
    const isSame = (other: Fields): boolean => differingFields(nested(path, meant), other, zeros).length === 0;
    const isUsual = Object.hasOwn(usual, path.join('.')) && isSame(nested(path, usual[path.join('.')]));
    return isSame({}) || isUsual ? [] : [[key, meant] as const];
  });
  return Object.fromEntries(entries);
}
