import type { KeyJson } from '../contract/key.ts';
import type { Paint } from './paint.ts';
import { renderTable } from './table.ts';

type Source = KeyJson['values'][number]['overrides'][number];

const shown = (value: unknown): string => (typeof value === 'string' && value !== '' ? value : JSON.stringify(value));

function originOf({ from, where }: Source): string {
  if (from === 'default') return `default of ${where}`;
  return from === 'node' || from === 'pool' ? `${where} (${from})` : where;
}

/** A key of the cluster file for people. Ends with a newline. */
export function renderKey({ key, type, description, keys, node, values, notes }: KeyJson, paint: Paint): string {
  const head = `${paint.bold(key)} (${type})\n${description === '' ? '' : `  ${description}\n`}`;
  const short = (name: string): string =>
    name.startsWith(`${key}.`) ? name.slice(key.length + 1) : name.slice(name.startsWith(`${key}[`) ? key.length : key.lastIndexOf('.') + 1);
  const rows = values.flatMap((value) => [
    [short(value.key), shown(value.value), originOf(value)],
    ...value.overrides.map((other) => ['', `replaces ${shown(other.value)}`, originOf(other)]),
  ]);
  const below = keys.map(({ name, description: words }) => [name, words]);
  return [
    head,
    ...(below.length === 0 ? [] : [renderTable(['key', 'description'], below, paint)]),
    ...(rows.length === 0 ? [] : [renderTable(['key', node === undefined ? 'value' : 'value on the node', 'from'], rows, paint)]),
    ...(notes.length === 0 ? [] : [`${notes.join('\n')}\n`]),
  ].join('\n');
}
