import { addHosts } from './add-hosts.ts';
import { inventoryError } from './inventory-error.ts';
import type { Group, Inventory } from './inventory.ts';
import { shellWords } from './shell-words.ts';
import { textOf, type Place, type TextFile, type Value, type Variable } from './variable.ts';

const SECTION = /^\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?$/;
const GROUP_NAME = /^([^:\]\s]+)\s*(?:#.*)?$/;
const LONGEST_LINE = 65_536;

/** Adds an inventory in INI format. */
export function readIni(inventory: Inventory, { path, text }: TextFile): void {
  const declared = new Set(inventory.groups.keys());
  const mentioned: (readonly [name: string, place: Place])[] = [];
  let section = { group: inventory.addGroup('ungrouped', { file: path, line: 1 }), kind: 'hosts' };
  for (const [line, place] of linesOf({ path, text })) {
    const [, name, kind = 'hosts'] = SECTION.exec(line) ?? [];
    if (name !== undefined) {
      if (!['hosts', 'children', 'vars'].includes(kind))
        throw inventoryError(place, 'a section must be [GROUP], [GROUP:children] or [GROUP:vars]');
      section = { group: inventory.addGroup(name, place), kind };
      if (kind === 'vars') mentioned.push([name, place]);
      else declared.add(name);
    } else if (line.startsWith('[') && line.endsWith(']'))
      throw inventoryError(place, 'the name of this section has a space or another invalid character');
    else if (section.kind === 'hosts') readHost(inventory, section.group, line, place);
    else if (section.kind === 'vars') inventory.define(section.group, variableOf(line, place));
    else mentioned.push([readChild(inventory, section.group, line, place), place]);
  }
  const [, undeclared] = mentioned.find(([name]) => !declared.has(name)) ?? [];
  if (undeclared !== undefined)
    throw inventoryError(undeclared, 'this group has no section [GROUP] or [GROUP:children]');
}

function linesOf({ path, text }: TextFile): readonly (readonly [string, Place])[] {
  return text.split(/\r\n|\r|\n/).flatMap((written, index) => {
    const [line, place] = [written.trim(), { file: path, line: index + 1 }];
    if (line === '' || /^[#;]/.test(line)) return [];
    if (line.length > LONGEST_LINE) throw inventoryError(place, `this line has more than ${LONGEST_LINE} characters`);
    return [[line, place] as const];
  });
}

function readHost(inventory: Inventory, group: Group, line: string, place: Place): void {
  const [pattern, ...assignments] = shellWords(line) ?? [];
  if (pattern === undefined) throw inventoryError(place, 'a quote is not closed');
  if (pattern.endsWith(':') || pattern === '---')
    throw inventoryError(place, 'this line looks like YAML, but the file is in INI format');
  addHosts(inventory, group, {
    pattern,
    place,
    variables: assignments.map((assignment) => variableOf(assignment, place)),
  });
}

function readChild(inventory: Inventory, parent: Group, line: string, place: Place): string {
  const [, name] = GROUP_NAME.exec(line) ?? [];
  if (name === undefined) throw inventoryError(place, 'expected the name of one group');
  inventory.addChild(parent, inventory.addGroup(name, place), place);
  return name;
}

function variableOf(assignment: string, place: Place): Variable {
  const at = assignment.indexOf('=');
  if (at === -1) throw inventoryError(place, 'expected NAME=VALUE');
  return { name: assignment.slice(0, at).trim(), value: pythonLiteral(assignment.slice(at + 1).trim(), place), place };
}

const TOKEN = /#.*|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|[\w.+-]+|\S/g;
const NUMBER = /^[-+]?(0|[1-9]\d*|\d+\.\d*|\.\d+)$/;
const CONSTANTS = new Map<string, Value>([
  ['True', true],
  ['False', false],
  ['None', null],
]);
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', '\\': '\\', "'": "'", '"': '"' };
const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}' };
const DEEPEST = 64;

/** Ansible reads a value in an INI file as a literal of Python. Anything else stays text. */
function pythonLiteral(text: string, place: Place): Value {
  const tokens = (text.match(TOKEN) ?? []).filter((token) => !token.startsWith('#')).reverse();
  const value = takeValue(tokens, place, 0);
  return value === undefined || tokens.length > 0 ? text : value;
}

/** The next token is the last of the list. */
function takeValue(tokens: string[], place: Place, depth: number): Value | undefined {
  const token = tokens.pop() ?? '';
  if (/^['"]./.test(token))
    return token.slice(1, -1).replaceAll(/\\(.)/g, (whole, letter: string) => ESCAPES[letter] ?? whole);
  if (NUMBER.test(token)) return Number(token);
  if (token.length > 1) return CONSTANTS.get(token);
  const closing = CLOSING[token];
  return closing === undefined || depth > DEEPEST ? undefined : takeCollection(tokens, closing, place, depth + 1);
}

function takeCollection(tokens: string[], closing: string, place: Place, depth: number): Value | undefined {
  const entries: Variable[] = [];
  while (tokens.at(-1) !== closing) {
    const name = closing === '}' ? textOf(takeValue(tokens, place, depth)) : '';
    if (name === undefined || (closing === '}' && tokens.pop() !== ':')) return undefined;
    const value = takeValue(tokens, place, depth);
    if (value === undefined || (tokens.at(-1) !== closing && tokens.pop() !== ',')) return undefined;
    entries.push({ name, value, place });
  }
  tokens.pop();
  return closing === '}' ? new Map(entries.map((entry) => [entry.name, entry])) : entries.map(({ value }) => value);
}
