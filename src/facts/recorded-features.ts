import { NO_FEATURES, featuresOfRecord, type Features } from '../model/features.ts';
import type { ClusterFacts } from './cluster-facts.ts';

/** The features that `apply` recorded in the cluster. None if the record cannot be read. */
export function recordedFeatures({ configMaps }: Pick<ClusterFacts, 'configMaps'>): Features {
  try {
    return featuresOfRecord(
      (JSON.parse(configMaps['kube-system/kubewright']?.['applied.json'] ?? '{}') as object | null) ?? {},
    );
  } catch (cause) {
    if (cause instanceof SyntaxError) return NO_FEATURES;
    throw cause;
  }
}
