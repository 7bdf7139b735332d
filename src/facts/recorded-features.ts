import {
  NO_FEATURES,
  canBeTried,
  featureNames,
  featuresOfRecord,
  withAsked,
  type Features,
} from '../model/features.ts';
import { OWN_CONFIG_MAP } from './adoption/adoption-state.ts';
import type { ClusterFacts } from './cluster-facts.ts';

type Maps = Pick<ClusterFacts, 'configMaps'>;

/**
 * The entry of kubewright's ConfigMap that lists the defaults which may have reached only some nodes.
 * It is not part of the settings, so earlier versions of kubewright neither read nor drop it.
 */
export const TRIED_ENTRY = 'tried-defaults';

/** Includes those of a later kubewright. */
export const triedNames = ({ configMaps }: Maps): readonly string[] =>
  configMaps[OWN_CONFIG_MAP]?.[TRIED_ENTRY]?.match(/\S+/g) ?? [];

export function triedFeatures(cluster: Maps): Features {
  const names = triedNames(cluster);
  return new Set(featureNames.filter((name) => canBeTried(name) && names.includes(name)));
}

/** The features that `apply` recorded in the cluster, also as tried. None if the record cannot be read. */
export function recordedFeatures(cluster: Maps): Features {
  try {
    const record = JSON.parse(cluster.configMaps[OWN_CONFIG_MAP]?.['applied.json'] ?? '{}') as object | null;
    return withAsked(featuresOfRecord(record ?? {}), [...triedFeatures(cluster)]);
  } catch (cause) {
    if (cause instanceof SyntaxError) return NO_FEATURES;
    throw cause;
  }
}
