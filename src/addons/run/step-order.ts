import { inOrderOfNeeds, neededBy, isNeededByNodes, type AddonSpec } from '../../model/addon-spec.ts';
import { kindName, kindsDefinedBy } from '../../model/api-kinds.ts';
import { objectsOf } from './judge-apply.ts';
import type { Rendering } from './rendering.ts';

/** All entries in an order in which their steps can run. Each has those whose steps certainly come before it. */
export function earlierEntries(entries: readonly AddonSpec[]): ReadonlyMap<string, readonly string[]> {
  const neededEarly = neededBy(entries.filter(isNeededByNodes), entries);
  const isEarly = (entry: AddonSpec): boolean => isNeededByNodes(entry) || neededEarly.has(entry.name);
  const ordered = inOrderOfNeeds(entries).toSorted((a, b) => Number(isEarly(b)) - Number(isEarly(a)));
  return new Map(
    ordered.map((entry, index) => {
      const needed = neededBy([entry], entries);
      const comesFirst = (other: AddonSpec): boolean =>
        needed.has(other.name) || (other.isPreset && !entry.isPreset) || (isEarly(other) && !isEarly(entry));
      const before = ordered.slice(0, index).filter(comesFirst);
      return [entry.name, before.map(({ name }) => name)];
    }),
  );
}

/** Whether an add-on needs kinds or namespaces of another one, whatever the file says. */
export function buildsOn(own: Rendering | undefined, name: string, other: Rendering | undefined): boolean {
  if (own === undefined || other === undefined) return false;
  const kinds = new Set(objectsOf(own).map(kindName));
  const namespaces = new Set(objectsOf(own).map(({ metadata }) => metadata.namespace));
  return (
    own.after?.includes(name) === true ||
    kindsDefinedBy(objectsOf(other)).some((kind) => kinds.has(kindName(kind))) ||
    objectsOf(other).some(({ kind, metadata }) => kind === 'Namespace' && namespaces.has(metadata.name))
  );
}

/** The rendered add-ons whose steps could run before that of `addon`, without a circle. */
export function possiblyEarlier(
  addon: string,
  earlier: ReadonlyMap<string, readonly string[]>,
  renderings: ReadonlyMap<string, Rendering>,
): readonly string[] {
  const rendered = [...renderings.keys()];
  const graph = [...earlier].map(([name, before]) => ({
    name,
    needs: [...before, ...rendered.filter((other) => buildsOn(renderings.get(name), other, renderings.get(other)))],
  }));
  const free = graph.filter((each) => each.name !== addon && !neededBy([each], graph).has(addon));
  return free.map(({ name }) => name).filter((name) => renderings.has(name));
}
