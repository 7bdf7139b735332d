import type { ClusterWide } from '../../model/cluster.ts';
import { ALL_FEATURES, type Features } from '../../model/features.ts';
import type { PartLists } from '../../model/part-lists.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { listsOf } from '../lists-of.ts';
import { partsOf, type Parts } from '../parts-of.ts';

interface Changes extends Partial<Pick<ClusterWide['network'], 'plugin' | 'policy'>> {
  readonly metricsServer?: boolean;
  readonly defaults?: Features;
}

const { wide } = clusterOf(plainEntry);

/** The parts of a new cluster whose file has only these settings. */
export function plainParts({ metricsServer = true, defaults = ALL_FEATURES, ...network }: Changes = {}): Parts {
  return partsOf({ wide: { ...wide, addons: { metricsServer }, network: { ...wide.network, ...network } }, defaults });
}

export const plainLists = (changes: Changes = {}): PartLists => listsOf(plainParts(changes));
