import { minors } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import { clusterFileJsonSchema } from '../cluster-file-json-schema.ts';
import { formatPath, type DocumentPath } from '../document-path.ts';
import { clusterFileSchema } from '../schema.ts';
import { ANY_ITEM, placesOfKey } from '../schema-walk.ts';
import { suggest } from '../suggest.ts';
import { mergedSettings } from '../../model/known-settings.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';

/** The parts of JSON Schema that describe a key. */
export interface KeySchema {
  readonly description?: string;
  readonly type?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly anyOf?: readonly KeySchema[];
  readonly properties?: Readonly<Record<string, KeySchema>>;
  readonly items?: KeySchema;
  readonly additionalProperties?: KeySchema | boolean;
}

export interface FoundKey {
  /** `ANY_ITEM` stands for the items of a list. */
  readonly path: DocumentPath;
  readonly schema: KeySchema;
  /** A name below a map of flags, fields or labels, with its dots. Empty for the key itself. */
  readonly entry: string;
}

/** Users may leave these out at the start of a key. */
const ROOTS: readonly (readonly string[])[] = [[], ['spec'], ['spec', 'controlPlane'], ['spec', 'nodes']];
/** Short endings of a host, such as `io` and `com`, are similar to the key `ca`. */
const LONGEST_ENDING = 3;
const DOTTED_NAMES = new Set(['registries', 'files']);
const PART = /\["([^"]+)"\]|\[\d*\]|([^.[\]]+)/g;

export const shownKey = (path: DocumentPath): string => formatPath(path).replaceAll(`[${ANY_ITEM}]`, '[]');

/** Keys that are directly below a key, or below the items of its list or map. */
export function keysBelow(schema: KeySchema): Readonly<Record<string, KeySchema>> {
  return schema.properties ?? schema.items?.properties ?? valuesOf(schema)?.properties ?? {};
}

const valuesOf = ({ additionalProperties }: KeySchema): KeySchema | undefined =>
  typeof additionalProperties === 'object' ? additionalProperties : undefined;

/**
 * Finds `spec.network.podCIDR`, `network.podCIDR`, `nodes[].labels` or `registries["docker.io"].mirrors`.
 * Throws `usage`.
 */
export function findKey(written: string): FoundKey {
  const parts = [...written.matchAll(PART)].flatMap(([, quoted, plain]) => quoted ?? plain ?? []);
  const top: FoundKey = { path: [], schema: clusterFileJsonSchema([]), entry: '' };
  const tries = ROOTS.map((root) => walk(top, [...root, ...parts]));
  const whole = tries.find(({ rest }) => rest.length === 0);
  if (whole !== undefined) return whole.found;
  throw unknownKey(
    written,
    parts,
    tries.toSorted((a, b) => a.rest.length - b.rest.length),
  );
}

interface Walked {
  readonly found: FoundKey;
  /** Starts with the part that the schema does not have. */
  readonly rest: readonly string[];
}

function walk(found: FoundKey, parts: readonly string[]): Walked {
  const { path, schema } = found;
  const [part, ...rest] = parts;
  if (part === undefined) return { found, rest: [] };
  if (schema.items?.properties !== undefined)
    return walk({ ...found, path: [...path, ANY_ITEM], schema: schema.items }, parts);
  const values = valuesOf(schema);
  if (values !== undefined && values.properties === undefined)
    return { found: { ...found, entry: parts.join('.') }, rest: [] };
  if (values !== undefined && DOTTED_NAMES.has(String(path.at(-1))))
    return walkDottedName({ ...found, schema: values }, parts);
  const child = values ?? childOf(schema, part);
  return child === undefined ? { found, rest: parts } : walk({ ...found, path: [...path, part], schema: child }, rest);
}

/** A key may take a text or a map. */
function childOf(schema: KeySchema, part: string): KeySchema | undefined {
  return [schema, ...(schema.anyOf ?? [])].find(({ properties = {} }) => Object.hasOwn(properties, part))?.properties?.[
    part
  ];
}

/**
 * The name of a registry or a file has dots of its own. It ends before a key, a registry also before a misspelt one.
 */
function walkDottedName(found: FoundKey, parts: readonly string[]): Walked {
  const tries = parts.map((_, last) =>
    walk({ ...found, path: [...found.path, parts.slice(0, last + 1).join('.')] }, parts.slice(last + 1)),
  );
  const isSlip = ({ found: { schema }, rest: [wrong = ''] }: Walked): boolean =>
    wrong.length > LONGEST_ENDING &&
    found.path.at(-1) === 'registries' &&
    suggest(wrong, Object.keys(keysBelow(schema))) !== undefined;
  return tries.find((each) => each.rest.length === 0 || isSlip(each)) ?? { found, rest: parts };
}

/** `tries`: the one that came furthest is first. */
function unknownKey(written: string, parts: readonly string[], tries: readonly Walked[]): AppError {
  const misspelled = tries.flatMap(({ found, rest: [wrong = '', ...rest] }) => {
    const meant = suggest(wrong, Object.keys(keysBelow(found.schema)));
    return meant === undefined ? [] : [[...found.path, meant, ...rest]];
  });
  const elsewhere = placesOfKey(clusterFileSchema, parts.at(-1) ?? '');
  const passedOn = placesOfSetting(parts.at(-1) ?? '');
  const guesses = [elsewhere.map(shownKey), passedOn, misspelled.slice(0, 1).map(shownKey)];
  const meant = guesses.find((keys) => keys.length > 0) ?? [];
  const hint =
    meant.length === 0 ? 'to list the keys, run kubewright explain spec' : `did you mean ${meant.join(' or ')}?`;
  return new AppError('usage', `the cluster file has no key ${written}`, { hint });
}

/** The keys for a field or a flag of a component. The schema does not have their names. */
function placesOfSetting(name: string): readonly string[] {
  const { fields, flags } = mergedSettings(minors.map(({ settings }) => settings));
  const below = (key: string, known: readonly string[]): readonly string[] =>
    known.filter((each) => each === name).map((each) => `spec.${key}.${each}`);
  return [
    ...below('kubelet.config', Object.keys(fields.KubeletConfiguration)),
    ...below('kubeProxy.config', Object.keys(fields.KubeProxyConfiguration)),
    ...below('kubelet.extraArgs', flags.kubelet),
    ...controlPlaneComponents.flatMap((each) =>
      below(`controlPlane.${each}.extraArgs`, flags[CONTROL_PLANE_PROGRAMS[each]]),
    ),
  ];
}
