import { editing } from '../../../actions/edits/editing.ts';
import { doneIf, type Kind } from '../../../actions/kind.ts';
import { withCluster } from '../../../actions/predict.ts';
import { clusterKey } from '../../../facts/keys.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { variableRemoval } from '../../../actions/writes/script-writes.ts';
import { newPods } from '../../../actions/writes/other-senders.ts';
import type { ScriptWrite } from '../../../actions/effects.ts';

/** No bootstrap tokens with these IDs, no matter who made them. */
export interface TokensAbsentAction {
  readonly kind: 'tokens-absent';
  /** The public part of each token, six characters. */
  readonly ids: readonly string[];
}

const secretsOf = ({ ids }: TokensAbsentAction): readonly string[] => ids.map((id) => `bootstrap-token-${id}`);

export const tokensAbsentKind: Kind<TokensAbsentAction> = {
  words: ({ ids }) => `delete bootstrap ${ids.length === 1 ? 'token' : 'tokens'} ${ids.join(', ')}`,
  ...editing({
    goal: ({ ids }) => `bootstrap tokens ${ids.join(' ')} are deleted`,
    edits: (action) => [{ edit: 'delete', kind: 'Secret', namespace: 'kube-system', names: secretsOf(action) }],
  }),
  // Reviewed plans have the words in this order.
  details: (action) => ({
    command: kubectl('-n', 'kube-system', 'delete', 'secret', '--ignore-not-found', ...secretsOf(action)),
  }),
};

/** A Deployment or DaemonSet without these proxy variables in its containers. */
export interface WorkloadVariablesAbsentAction {
  readonly kind: 'workload-variables-absent';
  /** `namespace/Kind/name`. */
  readonly workload: string;
  readonly variables: readonly string[];
}

const removal = ({ workload, variables }: WorkloadVariablesAbsentAction): ScriptWrite =>
  variableRemoval(workload, variables);

export const workloadVariablesAbsentKind: Kind<WorkloadVariablesAbsentAction> = {
  words: ({ workload, variables }) => `remove ${variables.join(', ')} from ${workload}`,
  effects: { writes: (action) => [removal(action), newPods([action.workload])] },
  details: (action) => ({
    command: removal(action).command,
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
  script: (action) => ({ shell: removal(action).command }),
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
