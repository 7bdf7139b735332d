import { isDeepStrictEqual } from 'node:util';
import type { ClusterWide } from '../model/cluster.ts';
import { DEFAULT_DRAIN, type RolloutCondition } from '../model/rollout.ts';
import type { ClusterFile } from './schema.ts';

/** Defaults are left out, so that a file without these keys keeps its digest. */
export function resolveWorkloadKeys({
  drain,
  conditions,
  conditionTimeoutSeconds,
}: ClusterFile['spec']['rollout']): Pick<ClusterWide, 'drain' | 'conditions'> {
  const all = conditions.map(({ resource, namespace, name, selector, for: state }): RolloutCondition => ({
    resource,
    ...(namespace !== undefined && { namespace }),
    ...(name !== undefined && { name }),
    ...(selector !== undefined && { selector }),
    for: state,
  }));
  return {
    ...(!isDeepStrictEqual(drain, DEFAULT_DRAIN) && { drain }),
    ...(all.length > 0 && { conditions: { all, timeoutSeconds: conditionTimeoutSeconds } }),
  };
}
