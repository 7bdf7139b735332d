import { recordedFeatures } from '../../facts/recorded-features.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { ALL_FEATURES } from '../../model/features.ts';
import type { PartLists } from '../../model/part-lists.ts';
import { listsOf } from '../../parts/lists-of.ts';
import { partsOf } from '../../parts/parts-of.ts';
import { foundNetworkOf } from '../../facts/found-network.ts';

/** The lists that rules get. If no running cluster was seen, they are those of a new one. */
export function partListsOf({ wide }: Pick<Cluster, 'wide'>, seen?: Pick<Snapshot, 'cluster'>): PartLists {
  const defaults = seen?.cluster.state === 'known' ? recordedFeatures(seen.cluster.value) : ALL_FEATURES;
  return listsOf(partsOf({ wide, defaults, found: seen && foundNetworkOf(seen.cluster) }));
}
