import { TomlError, parse, stringify } from 'smol-toml';
import { compareStrings } from '../util/canonical-json.ts';
import { isTree, mergeTrees, type Tree } from '../util/merge-trees.ts';
import type { ContainerdEntry } from './system-schema.ts';

export const CRI_RUNTIME = 'io.containerd.cri.v1.runtime';
const RUNC_TYPE = 'io.containerd.runc.v2';

/**
 * The tables of a text, or why it is not TOML. Whole numbers are bigints,
 * because containerd does not accept `1.0` in place of `1`.
 */
export function readToml(text: string): { readonly tables: Tree } | { readonly why: string } {
  try {
    return { tables: parse(text, { integersAsBigInt: true }) };
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    return {
      why: `${(error.message.split('\n')[0] ?? '').replace(/^Invalid TOML document: /, '')}, in line ${error.line} of the text`,
    };
  }
}

/** kubewright's drop-in for the entries of one node, the most general first. Undefined if they set nothing. */
export function containerdDropIn(entries: readonly ContainerdEntry[], dataDir: string | undefined): string | undefined {
  const { version: _version, ...merged } = entries
    .flatMap(tablesOf)
    .reduce(mergeTrees, dataDir === undefined ? {} : { root: dataDir });
  if (Object.keys(merged).length === 0) return undefined;
  return (
    '# Written by kubewright.\n' +
    `${stringify({ version: 3n, ...sorted(withCgroupDriver(merged)) }, { numbersAsFloat: true }).trimEnd()}\n`
  );
}

const inRuntimePlugin = (containerd: Tree): Tree => ({ plugins: { [CRI_RUNTIME]: { containerd } } });

function tablesOf({ runtimes, defaultRuntime, config = '' }: ContainerdEntry): readonly Tree[] {
  const read = readToml(config);
  const own = Object.entries(runtimes).map(([name, { type, options }]) => {
    const typed = Object.entries(options).map(
      ([key, value]) => [key, typeof value === 'number' ? BigInt(value) : value] as const,
    );
    return inRuntimePlugin({
      runtimes: { [name]: { runtime_type: type, ...(typed.length > 0 && { options: Object.fromEntries(typed) }) } },
    });
  });
  return [
    'tables' in read ? read.tables : {},
    ...own,
    ...(defaultRuntime === undefined ? [] : [inRuntimePlugin({ default_runtime_name: defaultRuntime })]),
  ];
}

/** The value below these keys. */
export function tomlAt(tables: Tree, keys: readonly string[]): unknown {
  return keys.reduce<unknown>(
    (value, key) => (isTree(value) && Object.hasOwn(value, key) ? value[key] : undefined),
    tables,
  );
}

/** The kubelet uses systemd's control groups. A runc with the other driver cannot start its pods. */
function withCgroupDriver(tables: Tree): Tree {
  const runtimes = tomlAt(tables, ['plugins', CRI_RUNTIME, 'containerd', 'runtimes']);
  const names = Object.entries(isTree(runtimes) ? runtimes : {}).flatMap(([name, runtime]) =>
    isTree(runtime) && runtime['runtime_type'] === RUNC_TYPE ? [name] : [],
  );
  return names.reduce(
    (all, name) => mergeTrees(inRuntimePlugin({ runtimes: { [name]: { options: { SystemdCgroup: true } } } }), all),
    tables,
  );
}

/** The order in the cluster file must not restart containerd. */
function sorted(tree: Tree): Tree {
  return Object.fromEntries(
    Object.entries(tree)
      .toSorted(([a], [b]) => compareStrings(a, b))
      .map(([key, value]) => [key, isTree(value) ? sorted(value) : value]),
  );
}
