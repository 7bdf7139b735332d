import {
  isMap,
  isNode,
  isPair,
  isScalar,
  visit,
  type LineCounter,
  type Node,
  type Scalar,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import { toProblem, type Problem } from './problem.ts';
import type { ProblemCode } from './problem-codes.ts';
import { secretIn, shown } from './shown-value.ts';
import { positionOf, type YamlDocument } from './yaml-document.ts';

/** Where to report a problem of the text. It has a position, but no path. */
export interface TextPlace {
  readonly file: string;
  readonly lines: LineCounter;
}

type Report = (code: ProblemCode, message: string) => Problem;

const CODES: Partial<Record<YAMLError['code'], { readonly code: ProblemCode; readonly message: string }>> = {
  TAB_AS_INDENT: { code: 'yaml-tab', message: 'a line is indented with a tab' },
  NON_STRING_KEY: { code: 'yaml-key', message: 'a key is not plain text' },
  BAD_ALIAS: { code: 'yaml-alias', message: 'an anchor or an alias has no name' },
  ALIAS_PROPS: { code: 'yaml-alias', message: 'an alias has an anchor or a tag' },
  MULTIPLE_ANCHORS: { code: 'yaml-alias', message: 'a value has two anchors' },
  MULTIPLE_TAGS: { code: 'yaml-tag', message: 'a tag is used' },
};
const SUBSTITUTION = /\$\{[^}]*\}|\{\{.*?\}\}/;
/** The parser's message repeats the text that it could not read, which may contain a secret. */
const REPEATED_SOURCE = /(?<=\w): .*$/s;
const LONGEST_SHOWN = 40;

export function textProblem(code: ProblemCode, place: TextPlace, offset: number, message: string): Problem {
  return toProblem({ code, path: [], message }, place.file, positionOf(place.lines, offset));
}

/** Errors of the YAML parser. After a tab, it misreads correct lines, so only the tabs are reported. */
export function syntaxProblems(document: YamlDocument, place: TextPlace): readonly Problem[] {
  const tabs = document.errors.filter(({ code }) => code === 'TAB_AS_INDENT');
  return (tabs.length > 0 ? tabs : document.errors).map((found) => {
    const { code, message } = CODES[found.code] ?? {
      code: 'yaml-syntax',
      message: inLowerCase(found.message.replace(REPEATED_SOURCE, '')),
    };
    return textProblem(code, place, found.pos[0], message);
  });
}

/** Reports valid YAML that a cluster file may not contain: duplicate keys, tags, substitution, secrets. */
export function refusedNodes(document: YamlDocument, place: TextPlace): readonly Problem[] {
  const problems: Problem[] = [];
  visit(document, (_key, node, parents) => {
    if (isMap(node)) for (const problem of refusedKeys(node, place)) problems.push(problem);
    if (!isNode(node)) return;
    const found = refusedNode(node, (code, message) => textProblem(code, place, node.range?.[0] ?? 0, message));
    problems.push(
      ...found.filter(
        ({ code }) =>
          code !== 'interpolation-refused' ||
          !(isCorefileText(parents.at(-1)) || isInValues(parents) || isForNodes(parents)),
      ),
    );
  });
  return problems;
}

/** Plugins of CoreDNS have templates of their own, such as `{{ .Name }}`. */
function isCorefileText(parent: unknown): boolean {
  return isPair(parent) && isScalar(parent.key) && ['extraPlugins', 'extraServers'].includes(String(parent.key.value));
}

/** Charts expand templates in their values, and pass variables on to shells. */
function isInValues(above: readonly unknown[]): boolean {
  const [spec, addons, charts, , values] = above
    .filter(isPair)
    .map(({ key }) => (isScalar(key) ? key.value : undefined));
  return spec === 'spec' && addons === 'addons' && charts === 'charts' && values === 'values';
}

/** Files and commands go to nodes as they are, where `${NAME}` has its own meaning. */
function isForNodes(above: readonly unknown[]): boolean {
  const keys = above.filter(isPair).map(({ key }) => (isScalar(key) ? String(key.value) : ''));
  return /(^| )os files \S+ content$|^spec rollout (beforeDrain|afterReturn) run$/.test(keys.join(' '));
}

function refusedNode(node: Node, report: Report): readonly Problem[] {
  return [
    ...(node.tag === undefined ? [] : [report('yaml-tag', 'a tag is used')]),
    ...(isScalar(node) ? refusedText(node, report) : []),
  ];
}

function refusedKeys(map: YAMLMap, place: TextPlace): readonly Problem[] {
  const seen = new Set<string>();
  return map.items.flatMap(({ key }) => {
    if (!isScalar(key)) return [];
    const name = String(key.value);
    const isAgain = seen.has(name);
    seen.add(name);
    const offset = key.range?.[0] ?? 0;
    // When an object is copied, a `__proto__` key is either dropped silently or set as the prototype.
    if (name === '__proto__') return [textProblem('yaml-key', place, offset, 'the key __proto__ is used')];
    return isAgain ? [textProblem('yaml-duplicate-key', place, offset, `a map has the key ${shown(name)} twice`)] : [];
  });
}

function refusedText(node: Scalar, report: Report): readonly Problem[] {
  if (typeof node.value !== 'string') return [];
  const secret = secretIn(node.value);
  if (secret !== undefined) return [report('secret-value', `a value contains ${secret}`)];
  const found = SUBSTITUTION.exec(node.value)?.[0];
  return found === undefined
    ? []
    : [report('interpolation-refused', `a value contains ${JSON.stringify(found.slice(0, LONGEST_SHOWN))}`)];
}

function inLowerCase(message: string): string {
  const line = message.split('\n')[0] ?? message;
  return line.charAt(0).toLowerCase() + line.slice(1);
}
