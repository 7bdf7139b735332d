import { MANY, type ApiWrite } from '../../facts/writes/api-write.ts';
import { below, identityOf, isMap } from '../../model/api-object.ts';
import type { ScriptWrite, WriteContext } from '../effects.ts';

/** One strategic patch with the changes of both. Items of lists, such as containers, merge by their name. */
function merged(first: unknown, second: unknown): unknown {
  if (isMap(first) && isMap(second)) {
    const changes = Object.entries(second).map(([key, value]) => [key, merged(below(first, key), value)] as const);
    return { ...first, ...Object.fromEntries(changes) };
  }
  if (!Array.isArray(first) || !Array.isArray(second)) return second;
  const items = new Map<unknown, unknown>();
  for (const item of [...(first as unknown[]), ...(second as unknown[])]) {
    const name = below(item, 'name');
    if (name === undefined) return second;
    items.set(name, merged(items.get(name), item));
  }
  return [...items.values()];
}

/**
 * The dry runs of an action. A dry run does not see an earlier one. So the patches of an object become one, and a
 * creation knows of a deletion before it.
 */
export function dryRunsOf(writes: readonly ScriptWrite[], context: WriteContext): readonly ApiWrite[] {
  const all = new Map<string | number, ApiWrite>();
  for (const [index, write] of writes.flatMap(({ dryRuns }) => dryRuns(context)).entries()) {
    const { isIfMissing: _condition, ...always } = write;
    const { verb, object, body, isRough } = write;
    const isPlain = object.name !== MANY && isRough === undefined;
    const isMerged = isPlain && (verb === 'delete' || (verb === 'patch' && isMap(body)));
    const key = isMerged ? `${verb} ${identityOf(object)}` : index;
    const earlier = all.get(key)?.body;
    if (verb === 'create' && all.has(`delete ${identityOf(object)}`)) all.set(key, { ...always, replaces: true });
    else all.set(key, earlier === undefined ? write : { ...write, body: merged(earlier, body) });
  }
  return [...all.values()];
}
