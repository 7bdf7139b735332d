import { selects } from './selectors.ts';
import type { Budget, LabelSelector, Pod, PodTerm, Volume, WorkloadFacts } from './workload-facts.ts';
import { hasEnded } from './workload-facts.ts';

export function append<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** Finds the pods of a selector without a search through all of them. */
class LabelIndex {
  readonly #all: readonly Pod[];
  /** By `KEY=VALUE`. */
  readonly #byLabel = new Map<string, Pod[]>();

  constructor(all: readonly Pod[]) {
    this.#all = all;
    for (const pod of all) for (const [key, value] of Object.entries(pod.labels)) append(this.#byLabel, `${key}=${value}`, pod);
  }

  selected(selector: LabelSelector): readonly Pod[] {
    const { matchLabels = {}, matchExpressions = [] } = selector;
    const having = (key: string, value: string): readonly Pod[] => this.#byLabel.get(`${key}=${value}`) ?? [];
    const lists = [
      ...Object.entries(matchLabels).map(([key, value]) => having(key, value)),
      ...matchExpressions.flatMap(({ key, operator, values = [] }) => (operator === 'In' ? [[...new Set(values)].flatMap((value) => having(key, value))] : [])),
    ];
    const fewest = lists.reduce((best, list) => (list.length < best.length ? list : best), this.#all);
    return fewest.filter(({ labels }) => selects(selector, labels));
  }
}

/** Answers questions about pods without a search through all of them. So the time of a judgement grows with the cluster, not with its square. */
export class WorkloadIndex {
  readonly facts: WorkloadFacts;
  readonly #byNode = new Map<string, Pod[]>();
  readonly #byNamespace: ReadonlyMap<string, LabelIndex>;
  /** Few clusters have terms that select namespaces, so it is made when the first one needs it. */
  #everywhere: LabelIndex | undefined;
  readonly #budgets = new Map<Pod, Budget[]>();
  readonly #faulty = new Map<Budget, Pod[]>();
  readonly #volumes = new Map<string, Volume[]>();

  constructor(facts: WorkloadFacts) {
    this.facts = facts;
    const byNamespace = new Map<string, Pod[]>();
    for (const pod of facts.pods.filter((each) => each.node !== '')) {
      append(this.#byNode, pod.node, pod);
      append(byNamespace, pod.namespace, pod);
    }
    this.#byNamespace = new Map([...byNamespace].map(([namespace, pods]) => [namespace, new LabelIndex(pods)]));
    for (const budget of facts.budgets) for (const pod of budget.selector === undefined ? [] : this.selected(budget.namespace, budget.selector)) append(this.#budgets, pod, budget);
    // Pods may crash only because an interrupted run has left a node drained. That must not keep the next run from ending it.
    const isInterrupted = facts.nodes.some(({ isMarked }) => isMarked);
    for (const [pod, budgets] of isInterrupted ? [] : this.#budgets)
      if (pod.fault !== undefined && pod.deleted === undefined && !hasEnded(pod)) for (const budget of budgets) append(this.#faulty, budget, pod);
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

  /** The pods of a budget, on all nodes, that do not get ready by waiting. */
  faultyIn(budget: Budget): readonly Pod[] {
    return this.#faulty.get(budget) ?? [];
  }

  volumesOf({ namespace, claims }: Pod): readonly Volume[] {
    return claims.flatMap((claim) => this.#volumes.get(`${namespace}/${claim}`) ?? []);
  }

  /** The scheduled pods that a selector selects. */
  selected(namespace: string, selector: LabelSelector): readonly Pod[] {
    return this.#byNamespace.get(namespace)?.selected(selector) ?? [];
  }

  /** The scheduled pods that a term selects. */
  selectedBy({ selector, namespaces, namespaceSelector }: PodTerm): readonly Pod[] {
    if (namespaceSelector === undefined) return namespaces.flatMap((namespace) => this.selected(namespace, selector));
    this.#everywhere ??= new LabelIndex([...this.#byNode.values()].flat());
    return this.#everywhere.selected(selector).filter(({ namespace }) => namespaces.includes(namespace) || selects(namespaceSelector, this.facts.namespaces.get(namespace) ?? {}));
  }
}
