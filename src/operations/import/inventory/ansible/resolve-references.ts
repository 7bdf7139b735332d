import { isDictionary, isList, isUnknown, textOf, type Unknown, type Value } from './variable.ts';

/** `{{ name }}`, `{{ name.key }}`, `{{ name['key'] }}` and `{{ name[0] }}`. */
const REFERENCE = /\{\{\s*([A-Za-z_]\w*(?:\.\w+|\[(?:\d+|'[^']*'|"[^"]*")\])*)\s*\}\}/;
const STEP = /'([^']*)'|"([^"]*)"|(\w+)/g;
const SECRET_NAME = /header$|(^|[_-])(pass|pwd|psk|key)$/i;
const SECRET_FIELD = /passw|passphrase|(token|secret|credentials?|key[_-]?data|(api|access|private|secret)[_-]?key)$/i;
/** A few references to references can stand for gigabytes. */
const [MOST_VALUES, LONGEST_TEXT, DEEPEST] = [10_000, 65_536, 32];

const TEMPLATE: Unknown = { unknown: 'it is a template that only Ansible can evaluate' };
const TOO_LARGE: Unknown = { unknown: 'it is too large' };

/** Whether a variable, key or flag with this name usually holds a secret. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) || isSecretField(name);
}

/** The same inside a configuration of Kubernetes, where `key` is the name of a label. */
export function isSecretField(name: string): boolean {
  return SECRET_FIELD.test(name);
}

/** Replaces plain references to other variables. Every other template becomes an unknown value. */
export function resolveReferences(value: Value, lookUp: (name: string) => Value | undefined): Value {
  let left = MOST_VALUES;

  function resolve(part: Value, open: readonly string[]): Value {
    left -= 1;
    if (left < 0 || open.length > DEEPEST) return TOO_LARGE;
    if (isList(part)) return part.map((item) => resolve(item, open));
    if (isDictionary(part))
      return new Map([...part].map(([name, entry]) => [name, { ...entry, value: resolve(entry.value, open) }]));
    return typeof part === 'string' ? resolveText(part, open) : part;
  }

  function resolveText(text: string, open: readonly string[]): Value {
    if (text.length > LONGEST_TEXT) return TOO_LARGE;
    // Every second piece is a reference.
    const pieces = text.split(REFERENCE);
    if (pieces.some((piece, index) => index % 2 === 0 && /\{[{%#]/.test(piece))) return TEMPLATE;
    const values = pieces
      .map((piece, index) => (index % 2 === 0 ? piece : follow(piece, open)))
      .filter((piece) => piece !== '');
    const [only] = values;
    if (values.length === 1 && only !== undefined) return only;
    const texts = values.map(textOf);
    if (texts.includes(undefined)) return values.find(isUnknown) ?? TEMPLATE;
    const joined = texts.join('');
    return joined.length > LONGEST_TEXT ? TOO_LARGE : joined;
  }

  function follow(reference: string, open: readonly string[]): Value {
    const [name = '', ...keys] = [...reference.matchAll(STEP)].map(
      ([, single, double, plain]) => single ?? double ?? plain ?? '',
    );
    if ([name, ...keys].some(isSecretName)) return { unknown: 'it refers to a variable that may be a secret' };
    if (open.includes(name)) return { unknown: 'its references form a cycle' };
    const target = lookUp(name);
    const found = target === undefined ? undefined : keys.reduce(partOf, resolve(target, [...open, name]));
    return found === undefined
      ? { unknown: 'it refers to a fact of the machine, or to a variable that is not in the readable files' }
      : found;
  }

  return resolve(value, []);
}

function partOf(value: Value | undefined, key: string): Value | undefined {
  if (isList(value)) return value[Number(key)];
  if (isDictionary(value)) return value.get(key)?.value;
  return isUnknown(value) ? value : undefined;
}
