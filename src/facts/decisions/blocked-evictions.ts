/** The fields of a pod that matter for its eviction. */
export interface DrainedPod {
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Kind of its controller. Absent if no controller would start the pod again. */
  readonly owner?: string;
  readonly isReady: boolean;
}

interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** A PodDisruptionBudget. */
export interface Budget {
  readonly namespace: string;
  readonly name: string;
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly Requirement[];
  readonly disruptionsAllowed: number;
}

export interface BlockedEviction {
  readonly node: string;
  /** `namespace/name`. */
  readonly pod: string;
  readonly why: string;
}

/** Pods that would keep a drain from finishing. A ready pod may never be evicted if its budget allows no disruption now. */
export function blockedEvictions(pods: readonly DrainedPod[], budgets: readonly Budget[]): readonly BlockedEviction[] {
  return pods.flatMap((pod) => {
    const why = whyBlocked(
      pod,
      budgets.filter((budget) => isOf(budget, pod)),
    );
    return why === undefined ? [] : [{ node: pod.node, pod: `${pod.namespace}/${pod.name}`, why }];
  });
}

/** Budgets with more pods on one node than may leave at once, one line each. That is normal, unless the other nodes cannot run these pods. */
export function waitingEvictions(pods: readonly DrainedPod[], budgets: readonly Budget[]): readonly string[] {
  return budgets.flatMap((budget) => {
    const { namespace, name, disruptionsAllowed } = budget;
    const counts = new Map<string, number>();
    for (const pod of pods) if (pod.isReady && isOf(budget, pod)) counts.set(pod.node, (counts.get(pod.node) ?? 0) + 1);
    const words = `the disruption budget ${namespace}/${name}, which lets ${disruptionsAllowed} leave at a time`;
    return [...counts].flatMap(([node, count]) =>
      count > disruptionsAllowed ? [`${node} has ${count} pods of ${words}. The drain ends only if their replacements become ready on other nodes`] : [],
    );
  });
}

function whyBlocked(pod: DrainedPod, budgets: readonly Budget[]): string | undefined {
  const names = budgets.map(({ name }) => name).join(' and ');
  if (pod.owner === undefined) return 'no controller would start it again on another node. Delete it first if you do not need it';
  if (budgets.length > 1) return `it has several disruption budgets (${names}), and the API never evicts such a pod. Keep only one of them`;
  if (pod.isReady && budgets.some(({ disruptionsAllowed }) => disruptionsAllowed < 1))
    return `its disruption budget ${names} allows no disruption now. Add a replica, or change the budget`;
  return undefined;
}

/** An empty selector selects every pod in the namespace (policy/v1). */
function isOf({ namespace, matchLabels, matchExpressions }: Budget, pod: DrainedPod): boolean {
  return (
    namespace === pod.namespace &&
    Object.entries(matchLabels).every(([key, value]) => pod.labels[key] === value) &&
    matchExpressions.every((requirement) => meets(requirement, pod.labels))
  );
}

function meets({ key, operator, values = [] }: Requirement, labels: DrainedPod['labels']): boolean {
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
    default:
      // An unknown operator of a later release. It counts as a match, because an extra budget is safer than a missing one.
      return true;
  }
}
