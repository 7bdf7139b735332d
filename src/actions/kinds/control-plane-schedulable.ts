import type { NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import {
  CONTROL_PLANE_TAINT,
  NO_BALANCER_LABEL,
  OPENED_ANNOTATION,
  isControlPlaneTaint,
  wasOpened,
} from '../../facts/schedulable.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withNode } from '../predict.ts';
import { nodePatch } from '../../facts/writes/api-write.ts';

/** Whether a control plane takes applications and traffic of load balancers. Pods that run there stay in both cases. */
export interface ControlPlaneSchedulableAction {
  readonly kind: 'control-plane-schedulable';
  readonly node: string;
  readonly isSchedulable: boolean;
}

const TAINT = `${CONTROL_PLANE_TAINT}:NoSchedule`;

/** The annotation comes first and goes last, so that the next run can finish or undo the work. */
function commands({ node, isSchedulable }: ControlPlaneSchedulableAction): readonly string[] {
  const set = (verb: string, word: string): string => kubectl(verb, 'node', node, '--overwrite', word);
  if (!isSchedulable)
    return [set('taint', TAINT), set('label', `${NO_BALANCER_LABEL}=`), set('annotate', `${OPENED_ANNOTATION}-`)];
  const taints = kubectl('get', 'node', node, '-o', 'jsonpath={range .spec.taints[*]} {.key}:{.effect} {end}');
  return [
    set('annotate', `${OPENED_ANNOTATION}=true`),
    set('label', `${NO_BALANCER_LABEL}-`),
    // kubectl fails to remove a taint that is not there.
    `taints=$(${taints})`,
    `case $taints in *" ${TAINT} "*) ${set('taint', `${TAINT}-`)} ;; esac`,
  ];
}

/** The label is not compared, so users can keep load balancers away from a node again. */
function isAsWanted({ isSchedulable }: ControlPlaneSchedulableAction, node: NodeFact | undefined): boolean {
  return isSchedulable ? wasOpened(node) && node?.taints.some(isControlPlaneTaint) === false : !wasOpened(node);
}

function changed({ isSchedulable }: ControlPlaneSchedulableAction, node: NodeFact): NodeFact {
  const { [OPENED_ANNOTATION]: _opened, ...annotations } = node.annotations;
  const { [NO_BALANCER_LABEL]: _excluded, ...labels } = node.labels;
  const taints = node.taints.filter((taint) => !isControlPlaneTaint(taint));
  if (isSchedulable) return { ...node, labels, taints, annotations: { ...annotations, [OPENED_ANNOTATION]: 'true' } };
  return {
    ...node,
    annotations,
    labels: { ...labels, [NO_BALANCER_LABEL]: '' },
    taints: [...taints, { key: CONTROL_PLANE_TAINT, value: '', effect: 'NoSchedule' }],
  };
}

export const controlPlaneSchedulableKind: Kind<ControlPlaneSchedulableAction> = {
  words: ({ node, isSchedulable }) =>
    isSchedulable
      ? `let ${node} run applications`
      : `keep new pods of applications away from ${node}; running pods stay`,
  details: (action) => ({ command: commands(action).join('\n') }),
  progress: (action, reading) => {
    const key = `${action.node} is ${action.isSchedulable ? 'open' : 'closed'} for applications`;
    return doneIf(reading.read(clusterKey(key, ({ nodes }) => isAsWanted(action, nodes[action.node]), String)));
  },
  writes: (action, { nodes }) => {
    const now = nodes[action.node];
    if (now === undefined) return [nodePatch(action.node)];
    const labels = { [NO_BALANCER_LABEL]: action.isSchedulable ? null : '' };
    return [nodePatch(action.node, { metadata: { labels }, spec: { taints: changed(action, now).taints } })];
  },
  cures: ({ isSchedulable }) => (isSchedulable ? ['no-answer'] : []),
  script: (action) => ({ shell: commands(action).join('\n') }),
  predict: (action, view) =>
    withNode(view, action.node, (now) => (isAsWanted(action, now) ? now : changed(action, now))),
};
