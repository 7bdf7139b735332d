import { objectName, type ObjectRef } from '../model/part-lists.ts';
import { listedObjects } from './observe/listed-objects.ts';

/** The name of a kind in paths of the API. */
function pluralOf(kind: string): string {
  const word = kind.toLowerCase();
  if (word.endsWith('s')) return `${word}es`;
  return /[^aeiou]y$/.test(word) ? `${word.slice(0, -1)}ies` : `${word}s`;
}

export function apiPathOf({ apiVersion, kind, name, namespace }: ObjectRef): string {
  return (
    `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}` +
    `${namespace === undefined ? '' : `/namespaces/${namespace}`}/${pluralOf(kind)}/${name}`
  );
}

/** The part of an API object that contains its name. */
interface Named {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

/** The name of an object in `AddonObjects`. */
export function nameOfObject({ kind, metadata }: Named): string {
  return objectName({ kind, name: metadata.name });
}

/** Objects of parts, by `kind/name`. `null` for an object that does not exist. */
export type AddonObjects = Readonly<Record<string, object | null>>;

/** Reads the API's answer about these objects. Throws if it is not JSON. */
export function parseAddonObjects(asked: readonly ObjectRef[], answer: string): AddonObjects {
  const found = new Map(
    listedObjects<Partial<Named>>(answer).flatMap((item) =>
      isNamed(item) ? [[nameOfObject(item), item] as const] : [],
    ),
  );
  return Object.fromEntries(asked.map(objectName).map((name) => [name, found.get(name) ?? null]));
}

function isNamed(value: Partial<Named>): value is Named {
  return typeof value.kind === 'string' && typeof value.metadata?.name === 'string';
}
