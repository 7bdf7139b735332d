import * as z from 'zod';
import type { DocumentPath } from './document-path.ts';

type AnySchema = z.core.$ZodType;

/** The inner schema, without its defaults and `optional`. */
function unwrap(schema: AnySchema): AnySchema {
  if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault || schema instanceof z.ZodOptional)
    return unwrap(schema.unwrap());
  return schema;
}

function shapeOf(schema: z.ZodObject): Readonly<Record<string, AnySchema>> {
  return schema.shape;
}

function childSchema(schema: AnySchema, part: string | number): AnySchema | undefined {
  const inner = unwrap(schema);
  if (inner instanceof z.ZodObject) return shapeOf(inner)[part];
  if (inner instanceof z.ZodArray) return inner.element;
  return inner instanceof z.ZodRecord ? inner.valueType : undefined;
}

/** The schema of the value at a path, or undefined if the path is not allowed. */
export function schemaAt(schema: AnySchema, path: DocumentPath): AnySchema | undefined {
  return path.reduce<AnySchema | undefined>(
    (inner, part) => (inner === undefined ? undefined : childSchema(inner, part)),
    schema,
  );
}

/** Keys that the schema has at a path. Empty if it accepts any key. */
export function keysAt(schema: AnySchema, path: DocumentPath): readonly string[] {
  const found = schemaAt(schema, path);
  const inner = found === undefined ? undefined : unwrap(found);
  return inner instanceof z.ZodObject ? Object.keys(shapeOf(inner)) : [];
}

/**
 * The only key of a map, or its key `config` or `extraArgs`, if any keys are allowed below it.
 * Keys that were written next to it belong below it.
 */
export function freeMapAt(schema: AnySchema, path: DocumentPath): string | undefined {
  const keys = keysAt(schema, path);
  const key = keys.length === 1 ? keys[0] : ['config', 'extraArgs'].find((each) => keys.includes(each));
  if (key === undefined) return undefined;
  const child = schemaAt(schema, [...path, key]);
  return child !== undefined && unwrap(child) instanceof z.ZodRecord ? key : undefined;
}

/** In a path, these stand for any item of a list, and for any key of a map with free names. */
export const ANY_ITEM = 0;
export const ANY_NAME = '*';

/** All places where the schema has a key with this name, such as `['spec', 'nodes', ANY_ITEM, 'address']`. */
export function placesOfKey(schema: AnySchema, key: string, under: DocumentPath = []): readonly DocumentPath[] {
  const inner = unwrap(schema);
  if (inner instanceof z.ZodArray) return placesOfKey(inner.element, key, [...under, ANY_ITEM]);
  if (inner instanceof z.ZodRecord) return placesOfKey(inner.valueType, key, [...under, ANY_NAME]);
  if (!(inner instanceof z.ZodObject)) return [];
  return Object.entries(shapeOf(inner)).flatMap(([name, child]) => {
    const path = [...under, name];
    return [...(name === key ? [path] : []), ...placesOfKey(child, key, path)];
  });
}

/** A copy with defaults for missing keys. Values of a wrong type stay as they are. */
export function withDefaults(schema: AnySchema, value: unknown): unknown {
  if (value === undefined && schema instanceof z.ZodDefault) return schema.def.defaultValue;
  if (value === undefined && schema instanceof z.ZodPrefault)
    return withDefaults(schema.unwrap(), schema.def.defaultValue);
  const inner = unwrap(schema);
  if (inner instanceof z.ZodArray && Array.isArray(value))
    return value.map((item) => withDefaults(inner.element, item));
  if (!(inner instanceof z.ZodObject) || !isPlainMap(value)) return value;
  const filled = Object.entries(shapeOf(inner)).map(([key, child]) => [key, withDefaults(child, value[key])] as const);
  return { ...value, ...Object.fromEntries(filled.filter(([, item]) => item !== undefined)) };
}

function isPlainMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
