import { homedir } from 'node:os';
import { isAbsolute, relative, resolve } from 'node:path';
import { stringify } from 'yaml';
import { AppError } from '../../errors/app-error.ts';
import { quote } from '../../shell/quote.ts';
import type { NodeEdit } from '../../spec/edit/node-edit.ts';
import { readWithListedNodes, type ReadNodes } from '../../spec/listed-nodes.ts';
import { clusterFileError } from '../../spec/problem.ts';
import { absolutePath } from '../../spec/resolve-cluster.ts';
import type { LocatedDocument } from '../../spec/yaml-document.ts';
import { withoutYamlComments } from '../../spec/yaml-tokens.ts';
import { decodeText } from '../../util/decode-text.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { readRegularFile } from './read-bounded-file.ts';

/** Reads the list that this cluster file names. */
export function nodeListReader(clusterFile: string): ReadNodes {
  return (named) => {
    const path = absolutePath(clusterFile, homedir())(named);
    const bytes = readRegularFile(path, INPUT_LIMITS.clusterFile);
    const read = 'refused' in bytes ? bytes : decodeText(bytes, withoutYamlComments);
    if ('refused' in read) return { why: read.refused };
    return { file: isAbsolute(clusterFile) ? path : relative('.', path), text: read.text };
  };
}

export interface InlinedNodes {
  /** The path of the list. */
  readonly file: string;
  /** A cluster file with `spec.nodes` in place of `spec.nodesFrom`. It is never saved. */
  readonly text: string;
}

/** Undefined if the cluster file has its own nodes. */
export function withInlinedNodes(path: string, text: string): InlinedNodes | undefined {
  const located = locatedWithList(path, text);
  if (located?.nodeList === undefined) return undefined;
  located.document.deleteIn(['spec', 'nodesFrom']);
  return { file: located.nodeList.file, text: stringify(located.document.toJS(), { lineWidth: 0 }) };
}

/** The absolute path and the text of the list, without the other outputs in its file. Empty without `nodesFrom`. */
export function nodeListFiles(path: string, text: string): readonly (readonly [source: string, text: string])[] {
  const list = locatedWithList(path, text)?.nodeList;
  return list === undefined ? [] : [[resolve(list.file), list.document.toString({ lineWidth: 0 })]];
}

function locatedWithList(path: string, text: string): LocatedDocument | undefined {
  if (!text.includes('nodesFrom')) return undefined;
  const { located, problems } = readWithListedNodes(text, path, nodeListReader(path));
  if (located === undefined) throw clusterFileError(problems);
  return located;
}

/** Another tool writes the list, and would undo an edit. */
export function listNotEdited(path: string, list: string, edits: readonly NodeEdit[]): AppError {
  const leaving = edits.flatMap((edit) =>
    edit.edit === 'remove' || (edit.edit === 'set' && edit.field === 'name') ? [edit.name] : [],
  );
  const consents = leaving.map((name) => ` --allow remove=${name}`).join('');
  const dead = leaving.length === 0 ? '' : '. For a machine that is gone, pass --dead NODE instead';
  return new AppError('usage', `the nodes come from ${list}, which kubewright does not edit`, {
    changed: 'nothing',
    details: edits.map(editWords),
    hint: `make this change in the source of ${list}, then run kubewright apply -f ${quote(path)}${consents}${dead}`,
  });
}

function editWords(edit: NodeEdit): string {
  if (edit.edit === 'add') return `add ${JSON.stringify(edit.node)}`;
  if (edit.edit === 'remove') return `take ${edit.name} out of the list, but keep its machine until the node has left`;
  return `set ${edit.field} of ${edit.name} to ${edit.value}`;
}
