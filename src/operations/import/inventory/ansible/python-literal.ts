import { textOf, type Place, type Value, type Variable } from './variable.ts';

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
export function pythonLiteral(text: string, place: Place): Value {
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
