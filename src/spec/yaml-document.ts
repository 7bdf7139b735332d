import {
  Composer,
  Lexer,
  LineCounter,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Document,
  type Node,
  type Pair,
  type ParsedNode,
  type YAMLMap,
} from 'yaml';
import type { DocumentPath } from './document-path.ts';
import { tokensOf } from './yaml-tokens.ts';

export interface Position {
  readonly line: number;
  readonly column: number;
}

export type YamlDocument = Document.Parsed<ParsedNode, true>;

/** A parsed file in which the position of every value can be found. */
export interface LocatedDocument {
  readonly file: string;
  readonly document: YamlDocument;
  readonly lines: LineCounter;
  /** The file with the values of `spec.nodes`, if that is another one. */
  readonly nodeList?: LocatedDocument;
}

export interface ParsedYaml {
  readonly documents: readonly YamlDocument[];
  readonly lines: LineCounter;
  /** Position where the nesting becomes too deep. The text after it was not read. */
  readonly tooDeepAt?: number;
}

/**
 * Parses all documents of a text, each with its own errors. Never throws.
 * Duplicate keys are checked elsewhere, because the parser's check takes quadratic time.
 */
export function parseYaml(text: string, lexer: Pick<Lexer, 'lex'> = new Lexer()): ParsedYaml {
  const lines = new LineCounter();
  const read = tokensOf(text, lines.addNewLine, lexer);
  if ('tooDeepAt' in read) return { documents: [], lines, tooDeepAt: read.tooDeepAt };
  const composer = new Composer<ParsedNode, true>({
    version: '1.2',
    schema: 'core',
    strict: true,
    uniqueKeys: false,
    stringKeys: true,
    prettyErrors: false,
    logLevel: 'silent',
  });
  return { documents: [...composer.compose(read.tokens)], lines };
}

/** YAML also ends a line at a CR without LF, but the parser does not. Positions stay the same. */
export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r(?!\n)/g, '\n');
}

/** Line and column of an offset. Both count from 1. */
export function positionOf(lines: LineCounter, offset: number): Position {
  const { line, col } = lines.linePos(offset);
  return { line: Math.max(line, 1), column: Math.max(col, 1) };
}

/**
 * Position of the value or key at a path. If the value has no text, the position of its key.
 * If the path is not in the file, that of its nearest parent.
 */
export function locate(located: LocatedDocument, path: DocumentPath, at: 'key' | 'value' = 'value'): Position {
  const holder = holderOf(located, path);
  if (holder !== located) return locate(holder, path.slice(2), at);
  const top = located.document.contents;
  const steps = stepsTo(top, path);
  const last = steps.at(-1) ?? { key: undefined, value: top };
  const isValue = at === 'value' && steps.length === path.length && !isBlank(last.value);
  const offset = isValue ? (startOf(last.value) ?? startOf(last.key)) : (startOf(last.key) ?? startOf(last.value));
  return positionOf(located.lines, offset ?? 0);
}

/** The file in which the value at a path is written. */
export function holderOf(located: LocatedDocument, [spec, nodes]: DocumentPath): LocatedDocument {
  return spec === 'spec' && nodes === 'nodes' ? (located.nodeList ?? located) : located;
}

/** `key:` without a value. */
function isBlank(node: unknown): boolean {
  return isScalar(node) && node.value === null && node.source === '';
}

/** Whether the file itself has a value at the path. */
export function isWritten(located: LocatedDocument, path: DocumentPath): boolean {
  return stepsTo(located.document.contents, path).length === path.length;
}

/** The text of a scalar exactly as in the file, so `1.10` stays `1.10`. Undefined if there is no scalar at the path. */
export function sourceAt(located: LocatedDocument, path: DocumentPath): string | undefined {
  const steps = stepsTo(located.document.contents, path);
  const node = steps.length === path.length ? steps.at(-1)?.value : undefined;
  if (!isScalar(node)) return undefined;
  return typeof node.value === 'string' ? node.value : (node.source ?? String(node.value));
}

interface Step {
  readonly key: unknown;
  readonly value: unknown;
}

function stepsTo(top: unknown, path: DocumentPath): readonly Step[] {
  const steps: Step[] = [];
  let node: unknown = top;
  for (const part of path) {
    const child = childOf(node, part);
    if (child === undefined) break;
    steps.push(isPair(child) ? child : { key: undefined, value: child });
    node = steps.at(-1)?.value;
  }
  return steps;
}

function childOf(node: unknown, part: string | number): Pair | Node | undefined {
  if (isSeq<Node>(node) && typeof part === 'number') return node.items[part];
  return isMap(node) ? pairsOf(node).get(String(part)) : undefined;
}

const indexed = new WeakMap<YAMLMap, ReadonlyMap<string, Pair>>();

/**
 * Key-value pairs of a map by the text of the key.
 * They are stored, because files with thousands of nodes are searched for every problem.
 */
function pairsOf(map: YAMLMap): ReadonlyMap<string, Pair> {
  const known = indexed.get(map);
  if (known !== undefined) return known;
  const made = new Map(
    map.items.flatMap((pair) => (isScalar(pair.key) ? [[String(pair.key.value), pair] as const] : [])),
  );
  indexed.set(map, made);
  return made;
}

function startOf(node: unknown): number | undefined {
  return (isNode(node) ? node.range?.[0] : undefined) ?? undefined;
}
