import { classifyField, withValue } from '../../model/flag-table.ts';
import type { FieldType } from '../../model/flag-type.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import { repeatedField } from '../repeated-fields.ts';
import { shown } from '../shown-value.ts';
import { suggest } from '../suggest.ts';
import { inOthers, notClassified, ofVersion, type Check, type FileCheckContext } from './check.ts';
import { isFields } from '../../util/fields.ts';
import { placedFields, type PlacedFields } from './placed-settings.ts';

/** Fields of one configuration in the file. */
interface Fields extends PlacedFields {
  readonly context: FileCheckContext;
}

/**
 * Fields of KubeletConfiguration and KubeProxyConfiguration must be known, have the right type,
 * and be in the scope of the flag table.
 */
export const checkConfigurationFields: Check = (file, context) =>
  placedFields(file).flatMap((placed) => fieldsUnder(placed.fields, [], { ...placed, context }));

function fieldsUnder(settings: object, path: readonly string[], placed: Fields): readonly SpecFinding[] {
  return Object.entries(settings).flatMap(([key, value]) => oneField([...path, key], value, placed));
}

function oneField(path: readonly string[], value: unknown, placed: Fields): readonly SpecFinding[] {
  const types = placed.context.settings.fields[placed.kind];
  const field = path.join('.');
  const type = Object.hasOwn(types, field) ? types[field] : undefined;
  const place: DocumentPath = [...placed.under, ...path];
  if (type === undefined) return [unknownField(path, place, placed)];
  const misplaced = scopeFinding({ field, value }, place, placed);
  if (misplaced !== undefined) return [misplaced];
  if (!TYPES[type].holds(value))
    return [{ code: 'field-type', path: place, ...typeWords(`${placed.kind} field ${field}`, value, type) }];
  return type === 'group' && isFields(value) ? fieldsUnder(value, path, placed) : [];
}

/** In a map, it names the entry that is wrong. */
function typeWords(field: string, value: unknown, type: FieldType): Pick<SpecFinding, 'message' | 'fix'> {
  const ofEntries = type === 'map of text' ? 'text' : type === 'map of booleans' ? 'boolean' : undefined;
  const entry =
    ofEntries !== undefined && isFields(value)
      ? Object.entries(value).find(([, each]) => !TYPES[ofEntries].holds(each))
      : undefined;
  if (entry === undefined || ofEntries === undefined)
    return { message: `${field} is ${shown(value)}, not ${TYPES[type].words}`, fix: `write ${TYPES[type].words}` };
  const [key, wrong] = entry;
  const fix =
    ofEntries === 'text' && typeof wrong === 'number'
      ? `put it in quotes: "${wrong}"`
      : `write ${TYPES[ofEntries].words}`;
  return { message: `${field} has ${shown(wrong)} for ${shown(key)}, not ${TYPES[ofEntries].words}`, fix };
}

/** A node may replace a setting of the cluster, because kubelets may have different settings. */
function scopeFinding(
  { field, value }: { readonly field: string; readonly value: unknown },
  path: DocumentPath,
  { kind, place }: PlacedFields,
): SpecFinding | undefined {
  const repeated = repeatedField(field, value);
  if (repeated !== undefined) {
    const message = `${field} has no effect here: kubewright gives new clusters this value itself`;
    return {
      code: 'field-repeated',
      path,
      at: 'key',
      message,
      ...(repeated.fix !== undefined && { fix: repeated.fix }),
    };
  }
  const { scope, reason, instead, setFrom, isFixed } = withValue(classifyField(kind, field), value);
  const words = { path, at: 'key', why: reason, ...(instead !== undefined && { fix: instead }) } as const;
  if (scope === 'managed')
    return { ...words, code: 'field-managed', message: `kubewright sets the field ${field} of ${kind} itself` };
  if (scope === 'cluster') return undefined;
  if (place.scope === 'cluster')
    return {
      ...words,
      code: 'field-node-scoped',
      message: `field ${field} of ${kind} belongs to one node, not to the cluster`,
    };
  const isFree = setFrom === undefined && isFixed !== true;
  return isFree
    ? undefined
    : { ...words, code: 'field-managed', message: `kubewright sets field ${field} of ${kind} on each node` };
}

function unknownField(path: readonly string[], place: DocumentPath, { kind, context }: Fields): SpecFinding {
  const key = path.at(-1) ?? '';
  const under = path.length === 1 ? '' : `${path.slice(0, -1).join('.')}.`;
  const finding = { code: 'field-unknown', path: place, at: 'key' } as const;
  const ofNext = notClassified(context, `field ${shown(under + key)} of ${kind}`);
  if (ofNext !== undefined) return { ...finding, ...ofNext };
  const message = `${kind}${ofVersion(context)} has no field ${shown(under + key)}`;
  const elsewhere = inOthers(context, ({ fields }) => Object.hasOwn(fields[kind], under + key));
  if (elsewhere !== undefined)
    return { ...finding, message: message + elsewhere, fix: 'remove it, or use a release that has it' };
  const known = Object.keys(context.settings.fields[kind]);
  const siblings = known.flatMap((name) =>
    name.startsWith(under) && !name.slice(under.length).includes('.') ? [name.slice(under.length)] : [],
  );
  const meant = suggest(key, siblings);
  return meant === undefined
    ? { ...finding, message }
    : { ...finding, message: `${message}: did you mean ${meant}?`, fix: `write ${meant}` };
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isBoolean = (value: unknown): boolean => typeof value === 'boolean';
const mapOf =
  (holds: (value: unknown) => boolean) =>
  (value: unknown): boolean =>
    isFields(value) && Object.values(value).every(holds);

const TYPES: Readonly<Record<FieldType, { readonly words: string; readonly holds: (value: unknown) => boolean }>> = {
  text: { words: 'text', holds: isText },
  number: { words: 'a number', holds: (value) => typeof value === 'number' },
  boolean: { words: 'true or false', holds: isBoolean },
  list: { words: 'a list', holds: Array.isArray },
  'list of text': { words: 'a list of text', holds: (value) => Array.isArray(value) && value.every(isText) },
  map: { words: 'a map', holds: isFields },
  'map of text': { words: 'a map of text', holds: mapOf(isText) },
  'map of booleans': { words: 'a map of true and false', holds: mapOf(isBoolean) },
  group: { words: 'a map', holds: isFields },
};
