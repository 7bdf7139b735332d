import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { MANY, newPodOf, workloadRef, type ApiWrite } from '../../facts/writes/api-write.ts';
import { everyAppliedPart } from '../../parts/parts-of.ts';
import type { WriteContext } from '../../actions/effects.ts';

/** As `namespace/Kind/name`. The cluster may lack some of them. */
export const builtInWorkloads = (): ReadonlySet<string> =>
  new Set([
    ...Object.values(KUBEADM_ADDONS).map(({ workload }) => workload),
    ...everyAppliedPart().flatMap(({ workloads = [] }) => workloads.map(({ name }) => name)),
  ]);

/** Returns a function that lists the writes of an action, with a write for each built-in workload that it needs. */
export function writesIn(context: WriteContext): (action: Action) => readonly ApiWrite[] {
  const builtIn = [...builtInWorkloads()];
  return (action) =>
    kindOf(action)
      .writes(context)
      .flatMap((write) =>
        write.verb === 'start' && write.object.name === MANY
          ? builtIn.filter((name) => workloadRef(name).kind === write.object.kind).map(newPodOf)
          : [write],
      );
}
