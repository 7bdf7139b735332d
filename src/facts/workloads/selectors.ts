import type {
  LabelSelector,
  Labels,
  NodeTaint,
  NodeTerm,
  Place,
  Pod,
  Requirement,
  Toleration,
} from './workload-facts.ts';

function meets({ key, operator, values = [] }: Requirement, labels: Labels): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
      return Number(value) > Number(values[0]);
    case 'Lt':
      return Number(value) < Number(values[0]);
    default:
      // An operator of a later release. With a match, a budget counts, and no pod is said to lose its node.
      return true;
  }
}

export function selects({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Labels): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every((requirement) => meets(requirement, labels))
  );
}

type Named = Pick<Place, 'name' | 'labels'>;

/** Whether a node meets one of the terms. An empty term selects no node. */
export function selectsNode(terms: readonly NodeTerm[] | undefined, { name, labels }: Named): boolean {
  const meetsTerm = ({ matchExpressions = [], matchFields = [] }: NodeTerm): boolean =>
    matchExpressions.length + matchFields.length > 0 &&
    selects({ matchExpressions }, labels) &&
    selects({ matchExpressions: matchFields }, { 'metadata.name': name });
  return terms?.some(meetsTerm) ?? true;
}

/** Whether the node selector and the required node affinity of a pod accept a node. */
export function wantsNode({ nodeSelector, nodeTerms }: Pod, node: Named): boolean {
  return selects({ matchLabels: nodeSelector }, node.labels) && selectsNode(nodeTerms, node);
}

export function tolerates(tolerations: readonly Toleration[], taint: NodeTaint): boolean {
  return tolerations.some(({ key = '', operator = 'Equal', value = '', effect = '' }) => {
    if ((effect !== '' && effect !== taint.effect) || (key !== '' && key !== taint.key)) return false;
    return operator === 'Equal'
      ? value === (taint.value ?? '')
      : meets({ key: 'value', operator, values: [value] }, { value: taint.value ?? '' });
  });
}

const UNSCHEDULABLE = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' } as const;

/** Whether the scheduler may put the pod on a cordoned node. */
export const ignoresCordon = ({ tolerations }: Pod): boolean => tolerates(tolerations, UNSCHEDULABLE);

/** kubewright uncordons the nodes of an interrupted run first. */
export const isKeptOffByCordon = (pod: Pod, { isCordoned, isMarked }: Place): boolean =>
  isCordoned && !isMarked && !ignoresCordon(pod);

/** Whether the node's kubelet has stopped reporting. */
export const isSilent = (node: Place | undefined): boolean =>
  node?.taints.some(({ key }) => key === 'node.kubernetes.io/unreachable') === true;

/** The taints that keep a pod off a node, except that of a cordon. */
export function taintsAgainst({ tolerations }: Pod, { taints }: Place): readonly NodeTaint[] {
  return taints.filter(
    (taint) => taint.effect !== 'PreferNoSchedule' && taint.key !== UNSCHEDULABLE.key && !tolerates(tolerations, taint),
  );
}
