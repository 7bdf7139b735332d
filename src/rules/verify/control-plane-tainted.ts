import { CONTROL_PLANE_TAINT, isControlPlaneTaint } from '../../facts/schedulable.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import { controlPlanesOf } from './expected-cluster.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

export const controlPlaneTainted: VerifyRule = defineRule({
  code: 'control-plane-tainted',
  severity: 'warning',
  title: 'a control plane takes no applications, although the cluster file says schedulable',
  why: 'pods stay Pending if the other nodes are full, or if there are none',
  fix: 'run kubewright apply, which removes the taint',
  command: 'kubewright apply',
  judge: ({ snapshot, expected }: VerifyInput) =>
    expected.isSchedulable === true
      ? judgeSeen(snapshot.cluster, { what: 'taints of the control planes' }, ({ nodes }) =>
          controlPlanesOf(expected)
            .filter(({ name }) => nodes[name]?.taints.some(isControlPlaneTaint) === true)
            .flatMap(({ name }) => complainOf([`it has the taint ${CONTROL_PLANE_TAINT}:NoSchedule`], { node: name })),
        )
      : [],
});
