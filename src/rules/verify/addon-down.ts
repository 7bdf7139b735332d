import type { WorkloadFact } from '../../facts/cluster-facts.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

function evidenceOf(name: string, workload: WorkloadFact | undefined): readonly string[] {
  if (workload === undefined) return [`${name} is absent`];
  return workload.ready === 0 ? [`${name} has no pod that is ready`] : [];
}

/** Every workload that kubewright installs runs, unless another rule requires more of it. */
export const addonDown: VerifyRule = defineRule({
  code: 'addon-down',
  severity: 'error',
  title: 'the network plugin or an add-on does not run',
  why: 'the cluster lacks something that its file asks for',
  fix: 'if it is absent, kubewright apply installs it. Otherwise, read kubectl describe and kubectl logs for its pods',
  judge: ({ snapshot, parts }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the network plugin and the add-ons' }, ({ workloads }) =>
      parts.workloads.flatMap(({ name, check }) =>
        check === 'runs' ? complainOf(evidenceOf(name, workloads[name])) : [],
      ),
    ),
});
