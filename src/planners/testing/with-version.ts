import type { Snapshot } from '../../facts/snapshot.ts';
import { withConfiguredVersion } from '../../facts/node-versions.ts';
import { withCluster } from './running.ts';

/**
 * The same cluster with this version in kubeadm's configuration and of all kubelets, except for some.
 * Versions have no leading `v`.
 */
export function withVersion(
  snapshot: Snapshot,
  version: string,
  kubelets: Readonly<Record<string, string>> = {},
): Snapshot {
  return withCluster(snapshot, (cluster) => ({
    ...withConfiguredVersion(cluster, `v${version}`),
    nodes: Object.fromEntries(
      Object.values(cluster.nodes).map((node) => [
        node.name,
        { ...node, kubeletVersion: `v${kubelets[node.name] ?? version}` },
      ]),
    ),
  }));
}
