import { isFields } from '../../util/fields.ts';

/**
 * Lists that are replaced as a whole when an object is applied, so an extra entry is a change.
 * Controllers and people may add entries to other lists.
 */
const WHOLE_LISTS = new Set(['args', 'command', 'rules', 'subjects', 'tolerations']);

/**
 * Whether an object of the API contains everything that was applied. Its other fields come from defaults of the API
 * server and from other software. Any number of `replicas` above 0 is accepted, because people may scale the workload.
 */
export function isWithin(found: unknown, applied: unknown, field = ''): boolean {
  // The API server omits empty and zero values.
  if (found === undefined) return isNothing(applied);
  if (Array.isArray(applied)) return Array.isArray(found) && isListWithin(found, applied, field);
  if (isFields(applied))
    return isFields(found) && Object.entries(applied).every(([key, value]) => isWithin(found[key], value, key));
  if (field === 'replicas') return typeof found === 'number' && found > 0;
  return found === applied;
}

function isNothing(applied: unknown): boolean {
  if (typeof applied === 'object' && applied !== null) return Object.values(applied).every(isNothing);
  return !applied;
}

function isListWithin(found: readonly unknown[], applied: readonly unknown[], field: string): boolean {
  const isWhole = WHOLE_LISTS.has(field) || !applied.every(isFields);
  if (isWhole) return found.length === applied.length && applied.every((each, index) => isWithin(found[index], each));
  return applied.every((each) => found.some((other) => isWithin(other, each)));
}
