export type FlagType = 'boolean' | 'integer' | 'int32' | 'unsigned' | 'number' | 'duration' | 'ports' | 'gates';

interface FlagForm {
  /** Completes "write ...". */
  readonly words: string;
  readonly fits: (value: string) => boolean;
}

const BOOLEAN = /^(1|t|T|true|True|TRUE|0|f|F|false|False|FALSE)$/;
const DIGITS = /^(0x(_?[\da-f])+|0o(_?[0-7])+|0b(_?[01])+|0(_?[0-7])*|[1-9](_?\d)*)$/i;
const NUMBER = /^[-+]?((\d[\d_]*(\.[\d_]*)?|\.\d[\d_]*)(e[-+]?\d+)?|0x[\da-f_.]+p[-+]?\d+|inf(inity)?|nan)$/i;

/** As for Go's time.ParseDuration. */
export function isDuration(value: string): boolean {
  return /^[-+]?(0|((\d+(\.\d*)?|\.\d+)(ns|[u\u00B5\u03BC]s|ms|s|m|h))+)$/.test(value);
}

/** As for Go's strconv.ParseInt with the base 0. */
function isInteger(value: string, bits: bigint): boolean {
  const digits = value.replace(/^[-+]/, '');
  if (!DIGITS.test(digits)) return false;
  const size = BigInt(digits.replaceAll('_', '').replace(/^0(?=\d)/, '0o'));
  return size < 2n ** (bits - 1n) + (value.startsWith('-') ? 1n : 0n);
}

function isGate(entry: string): boolean {
  const at = entry.indexOf('=');
  return entry.trim() === '' || (at !== -1 && BOOLEAN.test(entry.slice(at + 1).trim()));
}

/** What the parsers of Go accept. In doubt a value fits, because the program has the last word. */
export const FLAG_FORMS: Readonly<Record<FlagType, FlagForm>> = {
  boolean: { words: 'true or false', fits: (value) => BOOLEAN.test(value) },
  integer: { words: 'a whole number without a unit', fits: (value) => isInteger(value, 64n) },
  int32: { words: 'a whole number up to 2147483647', fits: (value) => isInteger(value, 32n) },
  unsigned: { words: 'a whole number without a sign or a unit', fits: (value) => DIGITS.test(value) },
  number: { words: 'a number like 0.5', fits: (value) => NUMBER.test(value) },
  duration: { words: 'a time with the unit s, m or h, like 30s or 168h', fits: isDuration },
  ports: { words: 'a range like 30000-32767', fits: (value) => /^(\d+([-+]\d+)?)?$/.test(value.trim()) },
  gates: { words: 'a list like One=true,Other=false', fits: (value) => value.split(',').every(isGate) },
};

/** Type of a configuration field in YAML. `group`: its fields are listed separately. `map`: it accepts any keys. */
export type FieldType =
  | 'text'
  | 'number'
  | 'boolean'
  | 'list of text'
  | 'list'
  | 'map of text'
  | 'map of booleans'
  | 'map'
  | 'group';

/** Fields of a configuration by path. The path of a field includes its group: `conntrack.min`. */
export type FieldTypes = Readonly<Record<string, FieldType>>;

/** One type for several fields. */
export function typed(type: FieldType, paths: readonly string[]): FieldTypes {
  return Object.fromEntries(paths.map((path) => [path, type]));
}
