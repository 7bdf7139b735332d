import { DATA_DIRS, PLAIN_SYSTEM, sysctlValue, type NodeSystem } from '../model/node-system.ts';
import { canonicalJson, compareStrings } from '../util/canonical-json.ts';
import { mergeTrees, type Tree } from '../util/merge-trees.ts';
import { containerdDropIn } from './containerd-toml.ts';
import type { ClusterFile, NodeEntry, PoolEntry } from './schema.ts';
import { withoutRepeatedFields } from './repeated-fields.ts';

type Spec = ClusterFile['spec'];
type Level = Pick<NodeEntry, 'os' | 'containerd'> & {
  readonly kubelet?: { readonly dataDir?: string | undefined } | undefined;
};

const poolOf = ({ pools }: Spec, { pool }: NodeEntry): PoolEntry | undefined =>
  pool !== undefined && Object.hasOwn(pools, pool) ? pools[pool] : undefined;

/**
 * Returns a function that gives the settings of a node, or undefined if the file has none for it. Lists add up.
 * Otherwise, the node precedes its pool, and that the cluster.
 */
export function systemResolver(spec: Spec): (node: NodeEntry) => NodeSystem | undefined {
  const resolved = new Map<string, NodeSystem | undefined>();
  return (node) => {
    // Most nodes of a pool have the same settings.
    const key = JSON.stringify([node.pool, node.os, node.containerd, node.kubelet?.dataDir]);
    if (!resolved.has(key)) resolved.set(key, merged([spec, poolOf(spec, node) ?? {}, node]));
    return resolved.get(key);
  };
}

function merged(levels: readonly Level[]): NodeSystem | undefined {
  const oses = levels.flatMap(({ os }) => os ?? []);
  const dataDirOf = (program: keyof typeof DATA_DIRS): string | undefined => {
    const path = levels.flatMap((level) => level[program]?.dataDir ?? []).at(-1);
    return path === DATA_DIRS[program] ? undefined : path;
  };
  const [containerdDataDir, kubeletDataDir] = [dataDirOf('containerd'), dataDirOf('kubelet')];
  const containerdConfig = containerdDropIn(
    levels.flatMap(({ containerd }) => containerd ?? []),
    containerdDataDir,
  );
  const sysctls = new Map(
    oses.flatMap((os) =>
      Object.entries(os.sysctls).map(([name, value]) => [name, sysctlValue(String(value))] as const),
    ),
  );
  const system: NodeSystem = {
    packages: sortedSet(oses.flatMap(({ packages }) => packages)),
    modules: sortedSet(oses.flatMap(({ modules }) => modules.map((name) => name.replaceAll('-', '_')))),
    sysctls: Object.fromEntries([...sysctls].toSorted(([a], [b]) => compareStrings(a, b))),
    ...(containerdConfig !== undefined && { containerdConfig }),
    ...(containerdDataDir !== undefined && { containerdDataDir }),
    ...(kubeletDataDir !== undefined && { kubeletDataDir }),
  };
  return canonicalJson(system) === canonicalJson(PLAIN_SYSTEM) ? undefined : system;
}

const sortedSet = (names: readonly string[]): readonly string[] => [...new Set(names)].toSorted(compareStrings);

/** The node's own fields of KubeletConfiguration, over those of its pool. */
export function ownKubeletConfig(spec: Spec, node: NodeEntry): Tree {
  return withoutRepeatedFields(mergeTrees(poolOf(spec, node)?.kubelet?.config ?? {}, node.kubelet?.config ?? {}));
}
