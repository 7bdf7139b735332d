import type { KeyJson } from '../contract/key.ts';
import type { Paint } from './paint.ts';
import { renderTable } from './table.ts';

type Source = KeyJson['values'][number]['overrides'][number];

const shown = (value: unknown): string => (typeof value === 'string' && value !== '' ? value : JSON.stringify(value));

function originOf({ from, where }: Source): string {
  if (from === 'default') return `default of ${where}`;
  return from === 'node' || from === 'pool' ? `${where} (${from})` : where;
}

/**
 * The part of a name below the key, or else its last part.
 * That one is in brackets if it has dots of its own, like `["vm.swappiness"]`.
 */
function shortName(name: string, key: string): string {
  if (name.startsWith(`${key}.`)) return name.slice(key.length + 1);
  if (name.startsWith(`${key}[`)) return name.slice(key.length);
  return /\["([^"]+)"\]$/.exec(name)?.[1] ?? name.slice(name.lastIndexOf('.') + 1);
}

/** A text, such as that of a file, keeps its lines. */
function rowsOf(name: string, text: string, origin: string): readonly (readonly string[])[] {
  const lines = text.trimEnd().split('\n');
  return lines.map((line, index) => (index === 0 ? [name, line, origin] : ['', line, '']));
}

/** A key of the cluster file for people. Ends with a newline. */
export function renderKey({ key, type, description, keys, node, values, notes }: KeyJson, paint: Paint): string {
  const head = `${paint.bold(key)} (${type})\n${description === '' ? '' : `  ${description}\n`}`;
  const rows = values.flatMap((value) => [
    ...rowsOf(shortName(value.key, key), shown(value.value), originOf(value)),
    ...value.overrides.flatMap((other) => rowsOf('', `replaces ${shown(other.value)}`, originOf(other))),
  ]);
  const below = keys.map(({ name, description: words }) => [name, words]);
  return [
    head,
    ...(below.length === 0 ? [] : [renderTable(['key', 'description'], below, paint)]),
    ...(rows.length === 0
      ? []
      : [renderTable(['key', node === undefined ? 'value' : 'value on the node', 'from'], rows, paint)]),
    ...(notes.length === 0 ? [] : [`${notes.join('\n')}\n`]),
  ].join('\n');
}
