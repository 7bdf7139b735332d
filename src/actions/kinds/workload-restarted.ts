import { RESTART_DUE_ANNOTATION, type WorkloadFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { RESTARTED_ANNOTATION } from './rollout-shell.ts';
import { resourceOf } from './wait.ts';
import { newPodOf, patchOf, workloadRef, type ApiWrite } from '../../facts/writes/api-write.ts';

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
export function restartPatch(digest: string): string {
  const metadata = { annotations: { [RESTARTED_ANNOTATION]: digest } };
  // A null value removes the annotation: the restart is no longer due.
  const noted = { annotations: { ...metadata.annotations, [RESTART_DUE_ANNOTATION]: null } };
  return JSON.stringify({ metadata: noted, spec: { template: { metadata } } });
}

export const restartWrites = (workload: string, digest: string): readonly ApiWrite[] => [
  patchOf(workloadRef(workload), JSON.parse(restartPatch(digest))),
  newPodOf(workload),
];

function patchCommand(action: WorkloadRestartedAction): string {
  const [namespace, resource] = resourceOf(action.workload);
  return kubectl('-n', namespace, 'patch', resource, '--type=strategic', '-p', restartPatch(action.digest));
}

export const workloadRestartedKind: Kind<WorkloadRestartedAction> = {
  words: ({ workload }) => `restart the pods of ${workload}`,
  effects: { writes: ({ workload, digest }) => restartWrites(workload, digest) },
  details: (action) => ({
    command: patchCommand(action),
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
  script: (action) => ({ shell: patchCommand(action) }),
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
