import { RESTART_DUE_ANNOTATION, type WorkloadFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { RESTARTED_ANNOTATION } from './rollout-shell.ts';
import { workloadRef } from '../../facts/writes/api-write.ts';
import { named, literal, type Body } from '../writes/write-parts.ts';
import { patch } from '../writes/script-writes.ts';
import { newPods } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

/** A Deployment or DaemonSet whose pods were restarted, or are restarting, because of this digest. */
export interface WorkloadRestartedAction {
  readonly kind: 'workload-restarted';
  /** `namespace/Kind/name`. */
  readonly workload: string;
  readonly digest: string;
}

/** Undefined while a restart is due. */
function restartedFor(workload: WorkloadFact | undefined): string | undefined {
  return workload === undefined || RESTART_DUE_ANNOTATION in workload.annotations
    ? undefined
    : workload.annotations[RESTARTED_ANNOTATION];
}

/** A patch that restarts the pods of a workload, unless they have restarted for this digest. */
export function restartPatch(digest: string): Body {
  const metadata = { annotations: { [RESTARTED_ANNOTATION]: digest } };
  // A null value removes the annotation: the restart is no longer due.
  const noted = { annotations: { ...metadata.annotations, [RESTART_DUE_ANNOTATION]: null } };
  return literal({ metadata: noted, spec: { template: { metadata } } });
}

const restart = ({ workload, digest }: WorkloadRestartedAction): ScriptWrite =>
  patch(named(workloadRef(workload)), 'strategic', restartPatch(digest));

export const workloadRestartedKind: Kind<WorkloadRestartedAction> = {
  words: ({ workload }) => `restart the pods of ${workload}`,
  effects: { writes: (action) => [restart(action), newPods([action.workload])] },
  details: (action) => ({
    command: restart(action).command,
    restarts: `the pods of ${action.workload}, one after another`,
  }),
  progress: ({ workload, digest }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `restart of ${workload}`,
          ({ workloads }) => restartedFor(workloads[workload]),
          (value) => value ?? 'none',
        ),
      ),
      (value) => value === digest,
    ),
  script: (action) => ({ shell: restart(action).command }),
  predict: ({ workload, digest }, view) =>
    withCluster(view, ({ workloads }) => {
      const now = workloads[workload];
      if (now === undefined || restartedFor(now) === digest) return {};
      const { [RESTART_DUE_ANNOTATION]: _, ...annotations } = now.annotations;
      return {
        workloads: {
          ...workloads,
          [workload]: { ...now, isRolledOut: false, annotations: { ...annotations, [RESTARTED_ANNOTATION]: digest } },
        },
      };
    }),
};
