import { YAMLSeq, isMap, isScalar, isSeq, type Scalar } from 'yaml';
import { LibyamlLexer, isErrorForLibyaml } from '../../../../spec/libyaml-lexer.ts';
import { expandAliases } from '../../../../spec/yaml-aliases.ts';
import { parseYaml, positionOf, withLineFeeds, type YamlDocument } from '../../../../spec/yaml-document.ts';
import { DEEPEST } from '../../../../spec/yaml-tokens.ts';
import { inventoryError } from './inventory-error.ts';
import { isDictionary, type Dictionary, type Place, type TextFile, type Unknown, type Value } from './variable.ts';

const VAULT: Unknown = { unknown: 'it is encrypted with Ansible Vault' };

/** Plain scalars as PyYAML reads them. It follows YAML 1.1, but `y`, `n` and `1e3` stay text. */
const PLAIN: readonly (readonly [RegExp, (text: string) => Value])[] = [
  [/^(~|null|Null|NULL|)$/, () => null],
  [/^(yes|Yes|YES|true|True|TRUE|on|On|ON)$/, () => true],
  [/^(no|No|NO|false|False|FALSE|off|Off|OFF)$/, () => false],
  [/^[1-9]\d*(:[0-5]?\d)+$/, (text) => text.split(':').reduce((sum, part) => sum * 60 + Number(part), 0)],
  [/^[-+]?0[0-7]+$/, (text) => Number.parseInt(text, 8)],
  [/^([-+]?(0|[1-9][\d_]*|\d[\d_]*\.\d*)|0x[\da-fA-F]+)$/, (text) => Number(text.replaceAll('_', ''))],
];

type PlaceOf = (offset: number | undefined) => Place;

export function isVault(text: string): boolean {
  return text.startsWith('$ANSIBLE_VAULT;');
}

/** The dictionary in a YAML or JSON file. Of two equal keys, the later one counts, as in Ansible. */
export function readYaml({ path, text }: TextFile): Dictionary {
  const { documents, lines, tooDeepAt } = parseYaml(withLineFeeds(text), new LibyamlLexer());
  const placeOf: PlaceOf = (offset) => ({ file: path, line: positionOf(lines, offset ?? 0).line });
  if (tooDeepAt !== undefined)
    throw inventoryError(placeOf(tooDeepAt), `maps or lists nest more than ${DEEPEST} levels`);
  const [document, second] = documents;
  if (document === undefined) return new Map();
  const error = document.errors.find(isErrorForLibyaml);
  // The parser's message may repeat the text.
  if (error !== undefined)
    throw inventoryError(
      placeOf(error.pos[0]),
      `this is not valid YAML (${error.code === 'BLOCK_AS_IMPLICIT_KEY' ? 'check the colons here, and the indentation of the next line' : error.code.toLowerCase().replaceAll('_', ' ')})`,
    );
  if (second !== undefined) throw inventoryError(placeOf(second.range[0]), 'a second YAML document starts here');
  const value = valueOf(withoutAliases(document, placeOf), placeOf) ?? new Map();
  // Ansible skips such a file.
  if (Array.isArray(value) && value.length === 0) return new Map();
  if (!isDictionary(value)) throw inventoryError(placeOf(document.range[0]), 'expected a map of names and values');
  return value;
}

function withoutAliases(document: YamlDocument, placeOf: PlaceOf): unknown {
  // At the top of a document, keys with `x-` would be removed. Here they are ordinary names.
  const list = new YAMLSeq();
  list.items = [document.contents];
  const [problem] = expandAliases(Object.assign(document, { contents: list }), 'last').problems;
  if (problem !== undefined) throw inventoryError(placeOf(problem.offset), problem.message);
  return list.items[0];
}

function valueOf(node: unknown, placeOf: PlaceOf): Value {
  if (isScalar(node)) return scalarOf(node);
  if (isSeq(node)) return node.items.map((item) => valueOf(item, placeOf));
  if (!isMap(node)) return null;
  const entries = node.items.flatMap(({ key, value }) =>
    isScalar(key) ? [{ name: String(key.value), value: valueOf(value, placeOf), place: placeOf(key.range?.[0]) }] : [],
  );
  const dictionary = new Map(entries.map((entry) => [entry.name, entry]));
  // ansible-inventory writes the tags !vault and !unsafe like this in JSON.
  return dictionary.has('__ansible_vault') ? VAULT : (dictionary.get('__ansible_unsafe')?.value ?? dictionary);
}

function scalarOf({ source = '', tag, type }: Scalar): Value {
  if (tag?.startsWith('!vault') === true || isVault(source)) return VAULT;
  if (tag === '!unsafe' && /\{[{%#]/.test(source))
    return { unknown: 'it contains a template that is marked as !unsafe' };
  const [, convert] =
    (type === 'PLAIN' && tag === undefined ? PLAIN.find(([form]) => form.test(source)) : undefined) ?? [];
  return convert === undefined ? source : convert(source);
}
