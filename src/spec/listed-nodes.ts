import { isMap, isScalar, isSeq, visit, type Pair } from 'yaml';
import { valueAt } from './document-path.ts';
import { toProblem, type Problem } from './problem.ts';
import { readDocument, type ReadDocument } from './read-document.ts';
import { isUsablePath } from './value-forms.ts';
import { locate, parseYaml, withLineFeeds } from './yaml-document.ts';
import { textProblem } from './yaml-problems.ts';

const OUTPUT = 'kubewright_nodes';
const KEY = ['spec', 'nodesFrom'];
const NODES = ['spec', 'nodes'];

/** Reads the file that `spec.nodesFrom` names. `file` is its path for messages. */
export type ReadNodes = (named: string) => { readonly file: string; readonly text: string } | { readonly why: string };

const NOT_READ: ReadNodes = () => ({ why: 'this command needs the nodes in the cluster file itself' });

/** Reads a cluster file as if the nodes of `spec.nodesFrom` were under `spec.nodes`. They keep their own positions. */
export function readWithListedNodes(text: string, file: string, readNodes = NOT_READ): ReadDocument {
  const read = readDocument(text, file);
  if (read.located === undefined) return read;
  const { located, raw } = read;
  const named = valueAt(raw, KEY);
  // The schema reports other values.
  if (typeof named !== 'string' || !isUsablePath(named)) return read;
  if (read.problems.length > 0) return { problems: read.problems };
  const refuse = (code: 'nodes-twice' | 'nodes-from-unfit', message: string): ReadDocument => ({
    problems: [toProblem({ code, path: KEY, message }, file, locate(located, KEY))],
  });
  const own = valueAt(raw, NODES) ?? [];
  if (!Array.isArray(own) || own.length > 0) return refuse('nodes-twice', 'the file has both nodes and nodesFrom');
  const source = readNodes(named);
  if ('why' in source) return refuse('nodes-from-unfit', `${named} cannot be read: ${source.why}`);
  const listText = onlyTheList(withLineFeeds(source.text), source.file);
  const list = typeof listText === 'string' ? readDocument(listText, source.file) : { problems: [listText] };
  if (list.located === undefined) return list;
  visit(list.located.document, { Pair: (_key, pair) => (isUnset(pair) ? visit.REMOVE : undefined) });
  located.document.setIn(NODES, list.located.document.contents);
  return { located: { ...located, nodeList: list.located }, raw: located.document.toJS(), problems: list.problems };
}

/** OpenTofu writes `null` for every optional attribute that is not set. A key without a value is a mistake. */
function isUnset({ value }: Pair): boolean {
  return isScalar(value) && value.value === null && value.source !== '';
}

/** The text with blanks in place of all other outputs. They may be secrets, so no later message can quote them. */
function onlyTheList(text: string, file: string): string | Problem {
  const { documents, lines } = parseYaml(text);
  const [document] = documents;
  if (isSeq(document?.contents)) return text;
  const unfit = (message: string, offset = 0): Problem =>
    textProblem('nodes-from-unfit', { file, lines }, offset, message);
  if (document === undefined || documents.length > 1 || document.errors.length > 0 || !isMap(document.contents))
    return unfit('the file is neither a list nor the complete text of tofu output -json', document?.errors[0]?.pos[0]);
  const output = document.get(OUTPUT);
  if (!isMap(output)) return unfit(`the file is no list, and has no output ${OUTPUT} with a value`);
  const list = output.get('value');
  if (!isSeq(list) || !list.range) return unfit(`the value of ${OUTPUT} is not a list`, output.range?.[0]);
  const [start, end] = list.range;
  return text.slice(0, start).replaceAll(/[^\n]/g, ' ') + text.slice(start, end);
}
