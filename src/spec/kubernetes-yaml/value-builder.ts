import { isUtf8 } from 'node:buffer';
import { isAlias, isMap, isNode, isScalar, isSeq, type Alias, type Node, type Scalar, type YAMLMap } from 'yaml';
import { limitWords } from '../../util/input-limits.ts';
import { isTree } from '../../util/merge-trees.ts';
import { plainValue } from './plain-value.ts';

/** The schemas in CRDs nest far deeper than a cluster file. */
export const MOST_LEVELS = 256;
export const TOO_DEEP = `maps or lists nest more than ${MOST_LEVELS} levels`;
/** Characters that all aliases of a file may stand for. */
const MOST_EXPANDED = 8 * 1024 * 1024;
const STANDARD_TAG = 'tag:yaml.org,2002:';
const TYPE_OF_TAG = new Map([
  ['bool', 'boolean'],
  ['int', 'number'],
  ['float', 'number'],
  ['null', 'object'],
]);

/** Its words repeat nothing of the text, which may be a secret. */
export interface YamlMistake {
  readonly offset: number;
  readonly why: string;
}

export interface BuiltValue {
  readonly value: unknown;
  /** Keys that their map has already. The later value counts. */
  readonly repeated: readonly RepeatedKey[];
}

interface RepeatedKey {
  readonly key: string;
  readonly offset: number;
  readonly isAtTop: boolean;
}

const offsetOf = (node: unknown): number => (isNode(node) ? node.range?.[0] : undefined) ?? 0;

/** Turns the documents of one file into values of JSON, as sigs.k8s.io/yaml does. */
export class ValueBuilder {
  readonly #anchors = new Map<string, Node>();
  /** An alias keeps its value if the name of its anchor is used again later. */
  readonly #targets = new WeakMap<Alias, Node>();
  #repeated: RepeatedKey[] = [];
  #mistake: YamlMistake | undefined;
  #openAliases = 0;
  #expanded = 0;

  build(top: unknown): BuiltValue | YamlMistake {
    this.#anchors.clear();
    this.#repeated = [];
    const value = this.#value(top, 0);
    return this.#mistake ?? { value, repeated: this.#repeated };
  }

  #value(node: unknown, depth: number): unknown {
    if (this.#mistake !== undefined || !isNode(node)) return null;
    if (depth > MOST_LEVELS) return this.#reject(node, TOO_DEEP);
    if (isAlias(node)) return this.#alias(node, depth);
    if (node.anchor !== undefined && this.#openAliases === 0) this.#anchors.set(node.anchor, node);
    if (isSeq(node)) return node.items.map((item) => this.#value(item, depth + 1));
    return isMap(node) ? this.#map(node, depth) : this.#scalar(node);
  }

  #alias(alias: Alias, depth: number): unknown {
    const target = this.#targets.get(alias) ?? this.#anchors.get(alias.source);
    if (target === undefined) return this.#reject(alias, 'an alias has no anchor before it');
    const [start, end] = target.range ?? [0, 0];
    if (offsetOf(alias) < end) return this.#reject(alias, 'an alias is inside the value of its own anchor');
    this.#expanded += end - start;
    if (this.#expanded > MOST_EXPANDED)
      return this.#reject(alias, `the aliases stand for more than ${limitWords(MOST_EXPANDED)} of text`);
    this.#targets.set(alias, target);
    this.#openAliases += 1;
    const value = this.#value(target, depth);
    this.#openAliases -= 1;
    return value;
  }

  /** Against the standard, a merge key also replaces the keys above it. */
  #map({ items }: YAMLMap, depth: number): unknown {
    const entries: (readonly [string, unknown])[] = [];
    const written = new Set<string>();
    for (const pair of items) {
      const key = this.#key(pair.key, depth + 1);
      const value = this.#value(pair.value, depth + 1);
      if (key === '<<' && isScalar(pair.key) && pair.key.type === 'PLAIN') {
        const sources = [value].flat().toReversed();
        if (!sources.every(isTree)) return this.#reject(pair.key, 'the value of << is not a map or a list of maps');
        for (const entry of sources.flatMap((source) => Object.entries(source))) entries.push(entry);
        continue;
      }
      if (written.has(key)) this.#repeated.push({ key, offset: offsetOf(pair.key), isAtTop: depth === 0 });
      written.add(key);
      entries.push([key, value]);
    }
    return Object.fromEntries(entries);
  }

  #key(node: unknown, depth: number): string {
    const key = this.#value(node, depth);
    if (typeof key === 'string' || typeof key === 'number' || typeof key === 'boolean') return String(key);
    this.#reject(node, key === null ? 'a key is null' : 'a key is a map or a list, as in a template with {{ }}');
    return '';
  }

  #scalar(scalar: Scalar): unknown {
    const { source = '', tag, type } = scalar;
    if (tag === undefined) return type === 'PLAIN' ? plainValue(source) : source;
    const name = tag.replace(STANDARD_TAG, '');
    if (name === 'binary') return this.#binary(scalar, source.replaceAll('\n', ''));
    if (!TYPE_OF_TAG.has(name)) return source;
    const value = plainValue(source);
    return typeof value === TYPE_OF_TAG.get(name) ? value : this.#reject(scalar, `a value does not fit !!${name}`);
  }

  /** Helm would silently replace the bytes that are not UTF-8. */
  #binary(scalar: Scalar, base64: string): unknown {
    const bytes = Buffer.from(base64, 'base64');
    const isText = bytes.toString('base64') === base64 && isUtf8(bytes);
    return isText ? bytes.toString() : this.#reject(scalar, 'a value with !!binary is not UTF-8 text in base64');
  }

  #reject(node: unknown, why: string): null {
    this.#mistake ??= { offset: offsetOf(node), why };
    return null;
  }
}
