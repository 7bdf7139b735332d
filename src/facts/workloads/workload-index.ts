import { selects } from './selectors.ts';
import type { Budget, LabelSelector, Pod, Volume, WorkloadFacts } from './workload-facts.ts';
import { hasEnded } from './workload-facts.ts';

export function append<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** Answers questions about pods without a search through all of them. So the time of a judgement grows with the cluster, not with its square. */
export class WorkloadIndex {
  readonly facts: WorkloadFacts;
  readonly #byNode = new Map<string, Pod[]>();
  /** By `NAMESPACE`, and by `NAMESPACE KEY=VALUE`. */
  readonly #byLabel = new Map<string, Pod[]>();
  readonly #budgets = new Map<Pod, Budget[]>();
  readonly #volumes = new Map<string, Volume[]>();

  constructor(facts: WorkloadFacts) {
    this.facts = facts;
    for (const pod of facts.pods.filter((each) => each.node !== '')) {
      append(this.#byNode, pod.node, pod);
      append(this.#byLabel, pod.namespace, pod);
      for (const [key, value] of Object.entries(pod.labels)) append(this.#byLabel, `${pod.namespace} ${key}=${value}`, pod);
    }
    for (const budget of facts.budgets) for (const pod of budget.selector === undefined ? [] : this.selected(budget.namespace, budget.selector)) append(this.#budgets, pod, budget);
    for (const volume of facts.volumes) append(this.#volumes, volume.claim, volume);
  }

  podsOn(node: string): readonly Pod[] {
    return this.#byNode.get(node) ?? [];
  }

  /** The pods of a node that use its resources. */
  activeOn(node: string): readonly Pod[] {
    return this.podsOn(node).filter((pod) => !hasEnded(pod));
  }

  budgetsOf(pod: Pod): readonly Budget[] {
    return this.#budgets.get(pod) ?? [];
  }

  volumesOf({ namespace, claims }: Pod): readonly Volume[] {
    return claims.flatMap((claim) => this.#volumes.get(`${namespace}/${claim}`) ?? []);
  }

  /** The scheduled pods that a selector selects. */
  selected(namespace: string, selector: LabelSelector): readonly Pod[] {
    const { matchLabels = {}, matchExpressions = [] } = selector;
    const having = (key: string, value: string): readonly Pod[] => this.#byLabel.get(`${namespace} ${key}=${value}`) ?? [];
    const lists = [
      ...Object.entries(matchLabels).map(([key, value]) => having(key, value)),
      ...matchExpressions.flatMap(({ key, operator, values = [] }) => (operator === 'In' ? [[...new Set(values)].flatMap((value) => having(key, value))] : [])),
    ];
    const fewest = lists.reduce((best, list) => (list.length < best.length ? list : best), this.#byLabel.get(namespace) ?? []);
    return fewest.filter(({ labels }) => selects(selector, labels));
  }
}
