import { doneIf, type Kind } from '../../../actions/kind.ts';
import { resourceOf } from '../../../actions/kinds/wait.ts';
import { withCluster } from '../../../actions/predict.ts';
import { clusterKey } from '../../../facts/keys.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { deleting } from '../../../actions/deleting.ts';
import { coreRef, deletionOf, newPodOf, patchOf, workloadRef } from '../../../facts/writes/api-write.ts';

/** No bootstrap tokens with these IDs, no matter who made them. */
export interface TokensAbsentAction {
  readonly kind: 'tokens-absent';
  /** The public part of each token, six characters. */
  readonly ids: readonly string[];
}

const tokenRemoval = ({ ids }: TokensAbsentAction): string =>
  kubectl('-n', 'kube-system', 'delete', 'secret', '--ignore-not-found', ...ids.map((id) => `bootstrap-token-${id}`));

export const tokensAbsentKind: Kind<TokensAbsentAction> = {
  words: ({ ids }) => `delete bootstrap ${ids.length === 1 ? 'token' : 'tokens'} ${ids.join(', ')}`,
  details: (action) => ({ command: tokenRemoval(action) }),
  progress: ({ ids }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `bootstrap tokens ${ids.join(' ')}`,
          ({ bootstrapTokens }) => bootstrapTokens.filter(({ id }) => ids.includes(id)).length,
          (count) => `${count} of them`,
        ),
      ),
      (value) => value === 0,
    ),
  writes: ({ ids }) => ids.map((id) => deletionOf(coreRef('Secret', `kube-system/bootstrap-token-${id}`))),
  script: (action) => ({ shell: deleting(tokenRemoval(action)) }),
  predict: ({ ids }, view) =>
    withCluster(view, ({ bootstrapTokens }) => ({
      bootstrapTokens: bootstrapTokens.filter(({ id }) => !ids.includes(id)),
    })),
};

/** A Deployment or DaemonSet without these proxy variables in its containers. */
export interface WorkloadVariablesAbsentAction {
  readonly kind: 'workload-variables-absent';
  /** `namespace/Kind/name`. */
  readonly workload: string;
  readonly variables: readonly string[];
}

function variableRemoval({ workload, variables }: WorkloadVariablesAbsentAction): string {
  const [namespace, resource] = resourceOf(workload);
  return kubectl('-n', namespace, 'set', 'env', resource, ...variables.map((name) => `${name}-`));
}

export const workloadVariablesAbsentKind: Kind<WorkloadVariablesAbsentAction> = {
  words: ({ workload, variables }) => `remove ${variables.join(', ')} from ${workload}`,
  details: (action) => ({
    command: variableRemoval(action),
    restarts: `the pods of ${action.workload}, one after another`,
  }),
  progress: ({ workload, variables }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `proxy variables of ${workload}`,
          ({ workloads }) => variables.filter((name) => workloads[workload]?.proxyVariables?.includes(name) === true),
          (names) => names.join(' ') || 'none',
        ),
      ),
      (value) => value.length === 0,
    ),
  writes: ({ workload }) => [patchOf(workloadRef(workload)), newPodOf(workload)],
  script: (action) => ({ shell: variableRemoval(action) }),
  predict: ({ workload, variables }, view) =>
    withCluster(view, ({ workloads }) => {
      const now = workloads[workload];
      if (now?.proxyVariables === undefined) return {};
      const { proxyVariables, ...rest } = now;
      const left = proxyVariables.filter((name) => !variables.includes(name));
      if (left.length === proxyVariables.length) return {};
      return {
        workloads: {
          ...workloads,
          [workload]: { ...rest, isRolledOut: false, ...(left.length > 0 && { proxyVariables: left }) },
        },
      };
    }),
};
