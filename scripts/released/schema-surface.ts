import type * as z from 'zod';
import type { Direction, Place, Surface } from './surface.ts';

type Schema = z.core.JSONSchema.JSONSchema;

const NUMBER_BOUNDS = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'];
const LIMITS = [...NUMBER_BOUNDS, 'minLength', 'maxLength', 'minItems', 'maxItems', 'pattern'];

/** The places of a value that matches one of these JSON schemas. */
export function schemaSurface(name: string, schemas: readonly unknown[], direction: Direction): Surface {
  const forms = schemas.flatMap(formsOf);
  if (forms.length === 0) return [];
  const keys = [...new Set(forms.flatMap((form) => Object.keys(form.properties ?? {})))];
  const tag = keys.find((key) => isTag(key, forms));
  if (tag !== undefined) {
    return forms.flatMap((form) => schemaSurface(`${name}<${tagOf(form, tag)}>`, [form], direction));
  }

  const objects = forms.filter(({ type }) => type === 'object');
  const required = keys.filter((key) => objects.every((form) => form.required?.includes(key)));
  const own = direction === 'input' ? inputPlaces(name, forms, required) : [outputPlace(name, forms, required)];
  const below = (suffix: string, pick: (form: Schema) => unknown): Surface => {
    return schemaSurface(name + suffix, forms.flatMap(pick), direction);
  };
  return [
    ...own,
    ...keys.flatMap((key) => below(`.${key}`, (form) => form.properties?.[key])),
    ...below('[]', (form) => form.prefixItems ?? form.items),
    ...below('.*', (form) => [form.additionalProperties, ...Object.values(form.patternProperties ?? {})]),
    ...(direction === 'input' ? below(' keys', (form) => form.propertyNames) : []),
  ];
}

function formsOf(value: unknown): readonly Schema[] {
  if (typeof value !== 'object' || value === null) return [];
  const { anyOf, oneOf, ...common } = value as Schema;
  return (anyOf ?? oneOf)?.flatMap((form) => formsOf({ ...common, ...form })) ?? [common];
}

/** A tag tells the forms of a union apart, like the `type` of an event. */
function isTag(key: string, forms: readonly Schema[]): boolean {
  const tags = new Set(forms.map((form) => tagOf(form, key)));
  return forms.length > 1 && tags.size === forms.length && !tags.has(undefined);
}

export function tagOf(form: Schema, key: string): string | undefined {
  return formsOf(form.properties?.[key])[0]?.const?.toString();
}

function valuesOf(form: Schema): readonly string[] {
  return (form.enum ?? (form.const === undefined ? [] : [form.const])).map((value) => `=${value}`);
}

function typesOf(form: Schema): readonly string[] {
  return [form.type ?? 'any'].flat();
}

function outputPlace(name: string, forms: readonly Schema[], required: readonly string[]): Place {
  const types = forms.flatMap(typesOf).map((type) => `!${type}`);
  return [name, ...new Set([...types, ...forms.flatMap(valuesOf)]), ...required.map((key) => `has ${key}`)];
}

/** Each type is a place of its own, so that a key may accept a further type with its own limits. */
function inputPlaces(name: string, forms: readonly Schema[], required: readonly string[]): Surface {
  return [...new Set(forms.flatMap(typesOf))].map((type) => {
    // The default of an object only repeats those of its keys.
    if (type === 'object') return [`${name} object`, ...required.map((key) => `!needs ${key}`)];
    const ofType = forms.filter((form) => typesOf(form).includes(type));
    const defaults = ofType.flatMap((form) => ('default' in form ? [`default ${JSON.stringify(form.default)}`] : []));
    return [`${name} ${type}`, ...new Set([...defaults, ...ofType.flatMap(valuesOf), ...ofType.flatMap(limitsOf)])];
  });
}

function limitsOf(form: Schema): readonly string[] {
  const limits = LIMITS.filter((keyword) => keyword in form).map((keyword) => `!${keyword} ${String(form[keyword])}`);
  return valuesOf(form).length === 0 ? limits : [...limits, '!listed'];
}
