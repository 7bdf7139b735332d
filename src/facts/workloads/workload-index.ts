import { remembered } from '../../util/remembered.ts';
import { minus } from './amounts.ts';
import { selects } from './selectors.ts';
import {
  hasEnded,
  type Amounts,
  type Budget,
  type LabelSelector,
  type Place,
  type Pod,
  type PodTerm,
  type Volume,
  type WorkloadFacts,
} from './workload-facts.ts';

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
    for (const pod of all)
      for (const [key, value] of Object.entries(pod.labels)) append(this.#byLabel, `${key}=${value}`, pod);
  }

  selected(selector: LabelSelector): readonly Pod[] {
    const { matchLabels = {}, matchExpressions = [] } = selector;
    const having = (key: string, value: string): readonly Pod[] => this.#byLabel.get(`${key}=${value}`) ?? [];
    const lists = [
      ...Object.entries(matchLabels).map(([key, value]) => having(key, value)),
      ...matchExpressions.flatMap(({ key, operator, values = [] }) =>
        operator === 'In' ? [[...new Set(values)].flatMap((value) => having(key, value))] : [],
      ),
    ];
    const fewest = lists.reduce((best, list) => (list.length < best.length ? list : best), this.#all);
    return fewest.filter(({ labels }) => selects(selector, labels));
  }
}

function byNamespace(pods: readonly Pod[]): ReadonlyMap<string, LabelIndex> {
  const lists = new Map<string, Pod[]>();
  for (const pod of pods) append(lists, pod.namespace, pod);
  return new Map([...lists].map(([namespace, own]) => [namespace, new LabelIndex(own)]));
}

/**
 * Answers questions about pods without a search through all of them.
 * So the time of a judgement grows with the cluster, not with its square.
 * A judge that follows a plan records in it what each step leaves behind.
 */
export class WorkloadIndex {
  readonly facts: WorkloadFacts;
  readonly #byNode = new Map<string, Pod[]>();
  readonly #byNamespace: ReadonlyMap<string, LabelIndex>;
  /** Few clusters have terms that select namespaces, so it is made when the first one needs it. */
  #everywhere: LabelIndex | undefined;
  readonly #budgets = new Map<Pod, Budget[]>();
  readonly #faulty = new Map<Budget, Pod[]>();
  readonly #awaited = new Map<Budget, Pod[]>();
  readonly #volumes = new Map<string, Volume[]>();
  readonly #moved = new Map<Pod, string>();
  readonly #followers: ((pod: Pod, from: string, to: string) => void)[] = [];
  readonly #allocatable = new Map<string, Amounts>();
  readonly #free = new Map<string, Amounts>();

  /** `finishes`: see `Maintenance`. */
  constructor(facts: WorkloadFacts, finishes: ReadonlySet<string> = new Set()) {
    this.facts = facts;
    const scheduled = facts.pods.filter(({ node }) => node !== '');
    for (const pod of scheduled) append(this.#byNode, pod.node, pod);
    this.#byNamespace = byNamespace(scheduled);
    const unscheduled = byNamespace(facts.pods.filter(({ node }) => node === ''));
    for (const budget of facts.budgets) {
      const { namespace, selector } = budget;
      for (const pods of [this.#byNamespace, unscheduled])
        for (const pod of (selector && pods.get(namespace)?.selected(selector)) ?? [])
          append(this.#budgets, pod, budget);
    }
    this.#sortUnready(
      new Set(facts.nodes.flatMap(({ name, isMarked }) => (isMarked && finishes.has(name) ? [name] : []))),
    );
    for (const volume of facts.volumes) append(this.#volumes, volume.claim, volume);
  }

  /** `resumed`: nodes that an interrupted run has drained, and whose turn the plan ends. */
  #sortUnready(resumed: ReadonlySet<string>): void {
    for (const [pod, budgets] of this.#budgets) {
      if (
        (pod.isReady && pod.fault === undefined) ||
        pod.deleted !== undefined ||
        hasEnded(pod) ||
        resumed.has(pod.node)
      )
        continue;
      // A pod may crash only because an interrupted run has left a node drained.
      // That must not stop the run that ends this drain.
      const lists = pod.fault !== undefined && resumed.size === 0 ? this.#faulty : this.#awaited;
      for (const budget of budgets) append(lists, budget, pod);
    }
  }

  /** The node of a pod, or of its replacement after the moves so far. `pod.node` is where it was before the plan. */
  nodeOf(pod: Pod): string {
    return this.#moved.get(pod) ?? pod.node;
  }

  /** Without a node, the pod ends. A `Placement` from before is no longer valid. */
  move(pod: Pod, to = ''): void {
    const from = this.nodeOf(pod);
    this.#byNode.set(
      from,
      this.podsOn(from).filter((other) => other !== pod),
    );
    append(this.#byNode, to, pod);
    this.#moved.set(pod, to);
    for (const node of [from, to]) this.#free.delete(node);
    for (const follow of this.#followers) follow(pod, from, to);
  }

  onMove(follow: (pod: Pod, from: string, to: string) => void): void {
    this.#followers.push(follow);
  }

  resize(node: string, allocatable: Amounts): void {
    this.#allocatable.set(node, allocatable);
    this.#free.delete(node);
  }

  allocatableOf({ name, allocatable }: Place): Amounts | undefined {
    return this.#allocatable.get(name) ?? allocatable;
  }

  freeOn(node: Place): Amounts | undefined {
    const all = this.allocatableOf(node);
    const left = (start: Amounts): Amounts =>
      this.activeOn(node.name).reduce((free, { requests }) => minus(free, requests), start);
    return all && remembered(this.#free, node.name, () => left(all));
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

  /** The other pods of a budget that are not ready, also those without a node. They may get ready by waiting. */
  awaitedIn(budget: Budget): readonly Pod[] {
    return this.#awaited.get(budget) ?? [];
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
    return this.#everywhere
      .selected(selector)
      .filter(
        ({ namespace }) =>
          namespaces.includes(namespace) || selects(namespaceSelector, this.facts.namespaces.get(namespace) ?? {}),
      );
  }
}
