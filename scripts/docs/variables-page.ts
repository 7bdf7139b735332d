import { parse } from 'yaml';
import { markdownTable } from './markdown-table.ts';
import { effectOf, readVariables } from './variable-effects.ts';

const MOST_KEYS = 3;

type Tree = Readonly<Record<string, unknown>>;

const isTree = (value: unknown): value is Tree => typeof value === 'object' && value !== null;

/** The names of registries, labels and zones are those of the examples, and no keys. */
const isKey = (name: string): boolean => /^[a-zA-Z][\w-]+$/.test(name);

/** The paths at which two documents differ. An entry of a list is `[]`. */
function changedPaths(before: unknown, after: unknown, path: string): readonly string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const [old, now] = [isTree(before) ? before : {}, isTree(after) ? after : {}];
  const isList = Array.isArray(before) || Array.isArray(after);
  const below = Object.keys({ ...old, ...now }).flatMap((name) => {
    if (isList) return isTree(old[name]) && isTree(now[name]) ? changedPaths(old[name], now[name], `${path}[]`) : [];
    return isKey(name) ? changedPaths(old[name], now[name], `${path}.${name}`) : [];
  });
  return below.length === 0 ? [path] : [...new Set(below)];
}

/** The name of a pool is that of a group in the inventory, and each pool has a role and its nodes. */
const withAnyPool = (paths: readonly string[]): readonly string[] =>
  paths
    .map((path) => path.replace(/^spec\.pools\.[^.]+/, 'spec.pools.NAME'))
    .filter((path) => !['spec.pools.NAME.role', 'spec.nodes[].pool'].includes(path));

/** Many keys of one section become that section. */
function shortened(paths: readonly string[]): readonly string[] {
  const depth = Math.max(...paths.map((path) => path.split('.').length));
  if (paths.length <= MOST_KEYS || depth <= 2) return paths;
  return shortened([...new Set(paths.map((path) => path.split('.', depth - 1).join('.')))]);
}

/** `docs/kubespray-variables.md`: the keys that each variable changes when `import` converts it. */
export function variablesPage(): string {
  const rows = readVariables().flatMap(([name, reading]) => {
    const [without, text] = (effectOf(name, reading) ?? []).map((file) => (parse(file) as Tree)['spec']);
    const paths = shortened(withAnyPool(changedPaths(without, text, 'spec')));
    return paths.length === 0 ? [] : [[`\`${name}\``, paths.map((path) => `\`${path}\``).join(', ')]];
  });
  const blocks = [
    "# Kubespray's variables",
    'Generated from the source by `make generate`: do not edit.',
    '[`import`](import.md) converts these variables of `group_vars` and `host_vars`, and reports those that it leaves out. ' +
      'The table has the keys of the [cluster file](cluster-file.md) that it writes for a typical value. Other values can change further keys.',
    markdownTable(
      ['variable', 'keys'],
      rows.toSorted(([a = ''], [b = '']) => (a < b ? -1 : 1)),
    ),
  ];
  return `${blocks.join('\n\n')}\n`;
}
