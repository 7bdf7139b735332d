import type { IgnoredFields } from '../../model/addon-spec.ts';
import { groupOf, isMap, type ApiObject } from '../../model/api-object.ts';

type Place = readonly (string | number)[];

function placesOf(value: unknown, [key, ...rest]: readonly string[]): readonly Place[] {
  if (key === undefined) return [[]];
  if (Array.isArray(value))
    return value.flatMap((item, index) => placesOf(item, [key, ...rest]).map((place) => [index, ...place]));
  return isMap(value) && Object.hasOwn(value, key) ? placesOf(value[key], rest).map((place) => [key, ...place]) : [];
}

function without(value: unknown, [step, ...rest]: Place): unknown {
  if (Array.isArray(value)) return value.map((item: unknown, index) => (index === step ? without(item, rest) : item));
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, inner]) =>
      key !== step ? [[key, inner]] : rest.length === 0 ? [] : [[key, without(inner, rest)]],
    ),
  );
}

const isAbout = (object: ApiObject, { kind, name = object.metadata.name }: IgnoredFields): boolean =>
  kind === object.kind && name === object.metadata.name;

/**
 * Notes for a plan about items of `ignore` that match no object.
 * After such a typo, `apply` would take the fields from their owner.
 */
export function idleIgnores(objects: readonly ApiObject[], ignored: readonly IgnoredFields[]): readonly string[] {
  return ignored
    .filter((each) => !objects.some((object) => isAbout(object, each)))
    .map(
      ({ kind, name }) =>
        `ignore has no effect for ${kind}${name === undefined ? '' : ` ${name}`}, because the add-on has no such object`,
    );
}

export const ignoredPaths = (object: ApiObject, ignored: readonly IgnoredFields[]): IgnoredFields['paths'] =>
  ignored.filter((each) => isAbout(object, each)).flatMap((each) => each.paths);

/** The object without its ignored fields, and where they were. */
function strip(
  object: ApiObject,
  ignored: readonly IgnoredFields[],
): { readonly object: ApiObject; readonly places: readonly Place[] } {
  const paths = ignoredPaths(object, ignored);
  let rest: unknown = object;
  const places = paths.flatMap((path) => {
    const found = placesOf(rest, path);
    rest = found.reduce(without, rest);
    return found;
  });
  return { object: rest as ApiObject, places };
}

export const withoutIgnored = (object: ApiObject, ignored: readonly IgnoredFields[]): ApiObject =>
  strip(object, ignored).object;

const pointerOf = (place: Place): string =>
  place.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
const exactly = (text: string): string => text.replaceAll(/[^\w-]/g, String.raw`\$&`);

/** The kustomization that does the same to Helm's objects on the node. Undefined if they have no ignored field. */
export function ignoringKustomization(
  objects: readonly ApiObject[],
  ignored: readonly IgnoredFields[],
): string | undefined {
  const patches = objects.flatMap((object) => {
    const { places } = strip(object, ignored);
    const { name, namespace } = object.metadata;
    const target = {
      group: exactly(groupOf(object)),
      kind: object.kind,
      name: exactly(name),
      ...(typeof namespace === 'string' && { namespace }),
    };
    return places.length === 0
      ? []
      : [{ target, patch: JSON.stringify(places.map((place) => ({ op: 'remove', path: pointerOf(place) }))) }];
  });
  return patches.length === 0 ? undefined : JSON.stringify({ resources: ['all.yaml'], patches });
}
