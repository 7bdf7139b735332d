import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import type { Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { resourceOf } from './wait.ts';

/** Deletes a workload and everything that was applied with it. */
export interface ObjectsAbsentAction {
  readonly kind: 'objects-absent';
  readonly title: string;
  /** `namespace/Kind/name`. It is deleted last: while it exists, the others may exist too. */
  readonly workload: string;
  /** The other objects of its namespace or of the cluster, as `kind/name`. */
  readonly others: readonly string[];
}

function deletion({ workload, others }: ObjectsAbsentAction): string {
  const [namespace, resource] = resourceOf(workload);
  return kubectl('-n', namespace, 'delete', '--ignore-not-found', ...others, resource);
}

export const objectsAbsentKind: Kind<ObjectsAbsentAction> = {
  words: ({ title }) => `delete ${title}`,
  details: (action) => ({ command: deletion(action) }),
  probes: () => [],
  rewritesPodsOf: ({ workload }) => [workload],
  progress: ({ workload }, reading) => {
    const fact = reading.read(clusterKey(`presence of ${workload}`, ({ workloads }) => workload in workloads, String));
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  script: (action) => ({ shell: deletion(action), inputs: [] }),
  predict: ({ workload }, view) =>
    withCluster(view, ({ workloads }) => {
      const { [workload]: _gone, ...left } = workloads;
      return { workloads: left };
    }),
};
