import { isAlias, isCollection, isMap, isNode, isScalar, isSeq, type Alias, type Node, type Pair } from 'yaml';
import type { YamlDocument } from './yaml-document.ts';
import { DEEPEST } from './yaml-tokens.ts';

/**
 * Characters that all aliases together may stand for. That is 2 KiB for each of 1,000 nodes.
 * A few lines of nested aliases can stand for gigabytes.
 */
const MOST_EXPANDED = 2 * 1024 * 1024;

/** Keys at the top of a file that only hold anchors, as in Compose files. */
export const ANCHOR_KEY_PATTERN = '^x-';

export interface AliasProblem {
  readonly code: 'yaml-alias' | 'file-too-deep';
  readonly offset: number;
  readonly message: string;
}

/** One alias in the text. */
export interface AliasUse {
  readonly alias: Alias;
  /** The value with the anchor. */
  readonly target: Node;
  /** If the alias is merged into a map: the keys that this map has itself. */
  readonly overridden?: ReadonlySet<string>;
}

export interface Expanded {
  readonly problems: readonly AliasProblem[];
  /** In the order of the text. */
  readonly uses: readonly AliasUse[];
}

/** Which of several merge keys in one map counts. The standard allows only one, and PyYAML takes the last. */
type MergeWinner = 'first' | 'last';

/**
 * Changes a document so that it has no aliases, no merge keys (`<<`) and no keys that only hold anchors. Each value
 * keeps its position in the text, and the value of an alias gets that of the alias.
 * With problems, the document is not usable.
 */
export function expandAliases(document: YamlDocument, winner: MergeWinner = 'first'): Expanded {
  const expansion = new Expansion(winner);
  const top = document.contents;
  expansion.expand(top, 0);
  if (isMap(top)) top.items = top.items.filter((pair) => !new RegExp(ANCHOR_KEY_PATTERN).test(keyOf(pair)));
  return expansion;
}

const keyOf = ({ key }: Pair): string => (isScalar(key) ? String(key.value) : '');

/** In quotes, `<<` is an ordinary key. */
const isMerge = ({ key }: Pair): boolean => isScalar(key) && key.type === 'PLAIN' && key.value === '<<';

/** An anchor whose value has been read to its end. Sizes include the aliases in it. */
interface Anchored {
  readonly node: Node;
  readonly characters: number;
  readonly levels: number;
}

class Expansion implements Expanded {
  readonly problems: AliasProblem[] = [];
  readonly uses: AliasUse[] = [];
  readonly #anchors = new Map<string, Anchored | 'open'>();
  readonly #winner: MergeWinner;
  #characters = 0;
  #deepest = 0;

  constructor(winner: MergeWinner) {
    this.#winner = winner;
  }

  /**
   * Returns the value that takes the place of `node`.
   * Aliases share the parts of their value, so this takes no more time than the limit allows.
   */
  expand(node: unknown, depth: number, overridden?: ReadonlySet<string>): unknown {
    if (isAlias(node)) return this.#resolve(node, depth, overridden);
    if (!isNode(node)) return node;
    const { anchor, range } = node;
    const before = { characters: this.#characters, deepest: this.#deepest };
    if (anchor !== undefined) this.#anchors.set(anchor, 'open');
    this.#deepest = depth;
    if (isSeq(node)) node.items = node.items.map((item) => this.expand(item, depth + 1, overridden));
    if (isMap(node)) node.items = this.#pairs(node.items, depth + 1);
    const characters = (range ? range[1] - range[0] : 0) + this.#characters - before.characters;
    if (anchor !== undefined && this.#anchors.get(anchor) === 'open')
      this.#anchors.set(anchor, { node, characters, levels: this.#deepest - depth });
    this.#deepest = Math.max(this.#deepest, before.deepest);
    return node;
  }

  #resolve(alias: Alias, depth: number, overridden: ReadonlySet<string> | undefined): unknown {
    const anchored = this.#anchors.get(alias.source);
    if (this.#characters > MOST_EXPANDED) return alias;
    if (anchored === undefined) return this.#reject('yaml-alias', alias, 'an alias has no anchor before it');
    if (anchored === 'open') return this.#reject('yaml-alias', alias, 'an alias is inside the value of its own anchor');
    this.#characters += anchored.characters;
    if (this.#characters > MOST_EXPANDED)
      return this.#reject('yaml-alias', alias, 'the aliases up to here stand for more than 2 MiB of text');
    if (depth + anchored.levels > DEEPEST)
      return this.#reject('file-too-deep', alias, `with this alias, maps or lists nest more than ${DEEPEST} levels`);
    this.#deepest = Math.max(this.#deepest, depth + anchored.levels);
    this.uses.push({ alias, target: anchored.node, ...(overridden !== undefined && { overridden }) });
    const copy = Object.create(
      Object.getPrototypeOf(anchored.node) as object,
      Object.getOwnPropertyDescriptors(anchored.node),
    ) as Node;
    return Object.assign(copy, { range: alias.range });
  }

  /** A map's own keys win over merged ones, and an earlier merged map wins over a later one (yaml.org/type/merge). */
  #pairs(pairs: readonly Pair[], depth: number): Pair[] {
    const own = new Set(pairs.filter((pair) => !isMerge(pair)).map(keyOf));
    const taken = new Set(own);
    for (const pair of pairs) {
      this.expand(pair.key, depth);
      pair.value = this.expand(pair.value, depth, isMerge(pair) ? own : undefined);
    }
    const merges = (this.#winner === 'first' ? pairs : pairs.toReversed()).filter(isMerge);
    const added = new Map(
      merges.map((pair) => [
        pair,
        this.#merged(pair).filter((merged) => !taken.has(keyOf(merged)) && taken.add(keyOf(merged))),
      ]),
    );
    return pairs.flatMap((pair) => added.get(pair) ?? [pair]);
  }

  #merged({ key, value }: Pair): readonly Pair[] {
    return (isSeq(value) ? value.items : [value]).flatMap((source) => {
      if (isMap(source)) return source.items;
      // An alias that is still there has its own problem.
      if (!isAlias(source))
        this.#reject(
          'yaml-alias',
          isCollection(source) || isScalar(source) ? source : key,
          'the value of << is not a map or a list of maps',
        );
      return [];
    });
  }

  #reject(code: AliasProblem['code'], node: unknown, message: string): unknown {
    this.problems.push({ code, offset: (isNode(node) ? node.range?.[0] : undefined) ?? 0, message });
    return node;
  }
}
