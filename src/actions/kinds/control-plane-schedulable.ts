import {
  CONTROL_PLANE_TAINT,
  NO_BALANCER_LABEL,
  OPENED_ANNOTATION,
  isControlPlaneTaint,
  wasOpened,
} from '../../facts/schedulable.ts';
import { type Edit, taintId } from '../edits/edit.ts';
import { editing } from '../edits/editing.ts';
import type { Kind } from '../kind.ts';

/** Whether a control plane takes applications and traffic of load balancers. Pods that run there stay in both cases. */
export interface ControlPlaneSchedulableAction {
  readonly kind: 'control-plane-schedulable';
  readonly node: string;
  readonly isSchedulable: boolean;
}

const TAINT = { key: CONTROL_PLANE_TAINT, value: '', effect: 'NoSchedule' };

/** The annotation comes first and goes last, so that the next run can finish or undo the work. */
function editsOf({ node, isSchedulable }: ControlPlaneSchedulableAction): readonly Edit[] {
  const annotation: Edit = {
    edit: 'annotations',
    node,
    annotations: { [OPENED_ANNOTATION]: isSchedulable ? 'true' : null },
  };
  const label: Edit = { edit: 'labels', node, labels: { [NO_BALANCER_LABEL]: isSchedulable ? null : '' } };
  return isSchedulable
    ? [annotation, label, { edit: 'untaint', node, id: taintId(TAINT) }]
    : [{ edit: 'taints', node, taints: [TAINT] }, label, annotation];
}

export const controlPlaneSchedulableKind: Kind<ControlPlaneSchedulableAction> = {
  words: ({ node, isSchedulable }) =>
    isSchedulable
      ? `let ${node} run applications`
      : `keep new pods of applications away from ${node}; running pods stay`,
  ...editing({
    effects: { cures: ({ isSchedulable }) => (isSchedulable ? ['no-answer'] : []) },
    goal: ({ node, isSchedulable }) => `${node} is ${isSchedulable ? 'open' : 'closed'} for applications`,
    edits: editsOf,
    // The label is not compared, so users can keep load balancers away from a node again.
    isMet: ({ node, isSchedulable }, { nodes: { [node]: now } }) =>
      isSchedulable ? wasOpened(now) && now?.taints.some(isControlPlaneTaint) === false : !wasOpened(now),
  }),
};
