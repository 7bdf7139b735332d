import { inventoryError } from './inventory-error.ts';
import { MOST_HOSTS, type Group, type Inventory } from './inventory.ts';
import type { Place, Variable } from './variable.ts';

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const LONGEST_PATTERN = 512;
/** `[2001:db8::1]:22`, and `name:22` where the name has colons only in its ranges. */
const WITH_PORT = [/^\[(.+)\]:(\d+)$/, /^((?:[^:[\]]|\[[^\]]*\])*):(\d+)$/];

interface HostEntry {
  /** A name with optional ranges and port: `node[01:12].example.com:2222`. */
  readonly pattern: string;
  readonly place: Place;
  readonly variables: readonly Variable[];
}

/** Adds all hosts that a pattern stands for. */
export function addHosts(inventory: Inventory, group: Group, { pattern, place, variables }: HostEntry): void {
  if (pattern === '' || pattern.length > LONGEST_PATTERN)
    throw inventoryError(place, `the name of a host must have 1 to ${LONGEST_PATTERN} characters`);
  const [, names = pattern, port] = WITH_PORT.map((form) => form.exec(pattern)).find((found) => found !== null) ?? [];
  for (const name of expand(names, place)) {
    const host = inventory.addHost(name, group, place, port === undefined ? undefined : Number(port));
    for (const variable of variables) inventory.define(host, variable);
  }
}

function expand(pattern: string, place: Place): readonly string[] {
  if (!pattern.includes('[')) return [pattern];
  const [, head = '', range, tail = ''] = /^([^[]*)\[([^\]]*)\](.*)$/s.exec(pattern) ?? [];
  if (range === undefined) throw inventoryError(place, 'a range of hosts has no closing bracket');
  const [parts, tails] = [partsOf(range, place), expand(tail, place)];
  if (parts.length * tails.length > MOST_HOSTS) throw tooMany(place);
  return parts.flatMap((part) => tails.map((rest) => `${head}${part}${rest}`));
}

/** Both ends belong to a range. A leading zero gives all numbers the same width. */
function partsOf(range: string, place: Place): readonly string[] {
  const [, begin = '', end, step = '1'] = /^(\d*|[a-z]):(\d+|[a-z])(?::(0*[1-9]\d*))?$/i.exec(range) ?? [];
  const isLetters = /[a-z]/i.test(begin);
  if (end === undefined || isLetters !== /[a-z]/i.test(end))
    throw inventoryError(place, 'a range of hosts must look like [1:9], [01:20:2] or [a:f]');
  const width = /^0./.test(begin) ? begin.length : 0;
  if (width > 0 && end.length !== width)
    throw inventoryError(place, 'both ends of a range with leading zeros must have the same length');
  const [first, last] = isLetters ? [LETTERS.indexOf(begin), LETTERS.indexOf(end)] : [Number(begin), Number(end)];
  if (isLetters && first > last) throw inventoryError(place, 'a range of hosts ends before it begins');
  const length = Math.floor((last - first) / Number(step)) + 1;
  if (length > MOST_HOSTS) throw tooMany(place);
  const numbers = Array.from({ length }, (_, index) => first + index * Number(step));
  return numbers.map((number) => (isLetters ? LETTERS.charAt(number) : String(number).padStart(width, '0')));
}

const tooMany = (place: Place): Error => inventoryError(place, `this range has more than ${MOST_HOSTS} hosts`);
