/** A place in a file of the inventory. Lines count from 1. */
export interface Place {
  readonly file: string;
  readonly line: number;
}

/** A value that only Ansible can know. */
export interface Unknown {
  /** The reason, as a sentence about "it". */
  readonly unknown: string;
}

export type Dictionary = ReadonlyMap<string, Variable>;
export type Value = string | number | boolean | null | readonly Value[] | Dictionary | Unknown;

/** One definition of a variable, or one entry of a dictionary. */
export interface Variable {
  readonly name: string;
  readonly value: Value;
  readonly place: Place;
}

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

export const isList = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);
export const isDictionary = (value: Value | undefined): value is Dictionary => value instanceof Map;
export const isUnknown = (value: Value | undefined): value is Unknown =>
  typeof value === 'object' && value !== null && 'unknown' in value;

export const itemsIn = (value: Value | undefined): readonly Value[] => (isList(value) ? value : []);
export const fieldOf = (value: Value | undefined, key: string): Value | undefined =>
  isDictionary(value) ? value.get(key)?.value : undefined;

export function isEmpty(value: Value): boolean {
  if (isDictionary(value)) return value.size === 0;
  return isList(value) ? value.length === 0 : value === null || value === '';
}

/** A single value as Jinja writes it into a text. Undefined for other values. */
export function textOf(value: Value | undefined): string | undefined {
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

/** Ansible's filter `bool`. */
export function isTrue(value: Value | undefined): boolean {
  return /^(true|yes|on|1)$/i.test(textOf(value) ?? '');
}

export function placeWords({ file, line }: Place): string {
  return `${file}:${line}`;
}
