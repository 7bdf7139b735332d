import type { Cluster } from '../../model/cluster.ts';
import type { Fields } from '../../util/fields.ts';
import { settingsTree } from '../../planners/documents/shared-text.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';

/** The fields of KubeletConfiguration that the cluster file sets for each node. */
export function kubeletSettingsOf({ wide, nodes }: Cluster): (node: string) => Fields {
  const shared = settingsTree(wide.kubeletConfig) as unknown as Fields;
  const own = new Map<string, Fields>(nodes.map(({ name, kubeletConfig }) => [name, kubeletConfig.openFor(name)]));
  return (node) => mergePatch(shared, own.get(node) ?? {});
}
