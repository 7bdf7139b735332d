import { Document } from 'yaml';
import { formatPath, valueAt, type DocumentPath } from '../../../../spec/document-path.ts';
import { isKnownToCluster } from '../../../../spec/known-to-cluster.ts';
import { loadCluster, type LoadOptions } from '../../../../spec/load-cluster.ts';
import { isError, type Problem } from '../../../../spec/problem.ts';
import { readDocument } from '../../../../spec/read-document.ts';
import { locate } from '../../../../spec/yaml-document.ts';
import { plainOf, type Comment, type Draft, type Setting } from './draft.ts';

const HEAD = [
  '# Written by kubewright import from a Kubespray inventory. It was not compared with the running cluster.',
  '# kubewright adopt takes over that cluster, and completes this file from it.',
  '# kubewright explain KEY describes a key.',
  '',
];
const LABELS = { error: '', warning: 'Warning: ', notice: 'Notice: ' };
const FILE = 'cluster.yaml';
/** Lets the loader judge the files for control planes. A path in them is one of a node, not of the workstation. */
const WITHOUT_FILES: Partial<LoadOptions> = {
  readFile: () => ({ why: 'copy it from a control plane to your workstation, and write that path' }),
  whyMissing: () => undefined,
};

interface Todo {
  /** That of its comment. */
  readonly line: number;
  readonly text: string;
  /** The key, if `adopt` fills it in. */
  readonly keyForAdopt?: string | undefined;
}

export interface WrittenDraft {
  readonly text: string;
  /** What must be filled in or corrected before commands accept the file. */
  readonly todos: readonly Todo[];
}

interface Checked {
  readonly text: string;
  readonly problems: readonly Problem[];
}

/**
 * The text of the cluster file. The loader judges it: optional settings that it rejects are left out, and its other
 * problems become comments.
 */
export function writeDraft(draft: Draft, options: LoadOptions): WrittenDraft {
  const { text, problems } = withoutRejected(draft, draft.settings, options);
  const { located } = readDocument(text, FILE);
  const asked = new Set(draft.comments.filter(({ isTodo }) => isTodo === true).map(({ path }) => formatPath(path)));
  const comments = [
    ...draft.comments.map((comment) => ({
      ...comment,
      line: located === undefined ? 1 : locate(located, comment.path, 'key').line,
      keyForAdopt: isKnownToCluster(comment.path) ? String(comment.path.at(-1)) : undefined,
    })),
    ...problems
      .filter(({ path }) => !asked.has(path))
      .map((problem) => ({ line: problem.line, text: wordsOf(problem), isTodo: isError(problem) })),
  ];
  for (const { code, path } of problems.filter(({ severity }) => severity === 'warning'))
    draft.notes.push(`the file has the warning ${code} at ${path}. A comment there has the fix`);
  return withComments(text, comments);
}

function wordsOf(problem: Problem): string {
  if (problem.code === 'version-unknown')
    return `${problem.message}. To audit the running cluster, use kubewright audit --host. For a new cluster, ${problem.fix}`;
  return `${LABELS[problem.severity]}${problem.message}. Fix: ${problem.fix}`;
}

function withoutRejected(draft: Draft, settings: readonly Setting[], options: LoadOptions): Checked {
  const { text, paths } = textOf(settings);
  const loaded = loadCluster(text, FILE, { ...options, ...WITHOUT_FILES });
  const problems = loaded.ok ? loaded.warnings : loaded.problems;
  const errors = new Map(problems.filter(isError).map((problem) => [problem.path, problem]));
  const inside = new Map(
    [...errors].flatMap(([path, problem]) =>
      [...path.matchAll(/[.[]/g)].map(({ index }) => [path.slice(0, index), problem] as const),
    ),
  );
  const kept = settings.flatMap((setting, index): readonly Setting[] => {
    const path = paths[index] ?? [];
    // Errors at the whole list of nodes, or at a whole node or pool, are no reason to remove their settings.
    const around = path
      .map((_, last) => path.slice(0, last + 1))
      .filter((part) => part.length > (part[1] === 'nodes' || part[1] === 'pools' ? 3 : 1));
    const problem = [...around.map((part) => errors.get(formatPath(part))), inside.get(formatPath(path))].find(
      (found) => found !== undefined,
    );
    if (problem !== undefined) draft.rejected.push({ setting, code: problem.code });
    if (problem === undefined || staysDespite(setting, problem)) return [setting];
    // Neither the message nor the value is shown, because a rejected value may contain a password.
    draft.leave(setting.found, `the cluster file does not accept it [${problem.code}]: ${problem.why}`);
    if (setting.kind !== 'needed') return [];
    draft.comments.push({
      path,
      text: `fill in ${String(path.at(-1))}. The value in the inventory is not valid here. Fix: ${problem.fix}`,
      isTodo: true,
    });
    return [{ ...setting, found: { value: null } }];
  });
  const isSame = kept.length === settings.length && kept.every((setting, index) => setting === settings[index]);
  return isSame ? { text, problems } : withoutRejected(draft, kept, options);
}

/**
 * Users correct a needed value, such as an old version, in the file.
 * Only a wrong value for SSH is removed, because it may be USER:PASSWORD@HOST.
 */
function staysDespite({ path, kind, found }: Setting, { code }: Problem): boolean {
  // The address of the node may be the wrong one of the two.
  if (code === 'endpoint-of-node' && path.at(-1) === 'virtualAddress') return true;
  // Without the range, the cluster would have no load balancer, or one with fewer addresses.
  if (path.at(-2) === 'loadBalancer') return true;
  return kind === 'needed' && (found.value === null || !code.startsWith('ssh-'));
}

/** Also returns the path of each setting, with the position of items in their list. */
function textOf(settings: readonly Setting[]): { readonly text: string; readonly paths: readonly DocumentPath[] } {
  const tree = { apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: {}, spec: {} };
  const paths = settings.map(({ path, found, kind }) => {
    const list = valueAt(tree, path);
    const exact = kind === 'item' ? [...path, Array.isArray(list) ? list.length : 0] : path;
    put(tree, exact, plainOf(found.value));
    return exact;
  });
  const { nodes, ...others } = tree.spec as Readonly<Record<string, unknown>>;
  // yaml-1.1: other YAML readers may not take `on` or `12:30` for text.
  const document = new Document(
    { ...tree, spec: { ...others, nodes } },
    { compat: 'yaml-1.1', aliasDuplicateObjects: false },
  );
  return { text: document.toString({ lineWidth: 0, nullStr: '' }), paths };
}

function put(tree: object, [key = '', ...rest]: DocumentPath, value: unknown): void {
  if (rest.length === 0) return void Reflect.set(tree, key, value);
  const earlier = valueAt(tree, [key]);
  const empty = typeof rest[0] === 'number' ? [] : {};
  const child = typeof earlier === 'object' && earlier !== null ? earlier : empty;
  Reflect.set(tree, key, child);
  put(child, rest, value);
}

/** Problems point to the first line of a value, so no comment gets into a block of text. */
function withComments(text: string, comments: readonly (Todo & Pick<Comment, 'isTodo'>)[]): WrittenDraft {
  const byLine = new Map<number, typeof comments>();
  for (const comment of comments) byLine.set(comment.line, [...(byLine.get(comment.line) ?? []), comment]);
  const lines = [...HEAD];
  const todos: Todo[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    for (const { text: words, isTodo = false, keyForAdopt } of byLine.get(index + 1) ?? []) {
      lines.push(`${/^ */.exec(line)?.[0] ?? ''}# ${isTodo ? 'TODO: ' : ''}${words.replaceAll(/\s+/g, ' ')}`);
      if (isTodo) todos.push({ line: lines.length, text: words, keyForAdopt });
    }
    lines.push(line);
  }
  return { text: lines.join('\n'), todos };
}
