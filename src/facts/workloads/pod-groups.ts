import { remembered } from '../../util/remembered.ts';
import { isKeptOffByCordon, taintsAgainst, wantsNode } from './selectors.ts';
import { hasEnded, type Place, type Pod, type PodTerm, type Spread } from './workload-facts.ts';
import { append, type WorkloadIndex } from './workload-index.ts';

/** The nodes that a rule counts, in domains with the same value of a label. */
export interface Domains {
  readonly byNode: ReadonlyMap<string, string>;
  /** The number of nodes in each domain. */
  readonly sizes: ReadonlyMap<string, number>;
}

/** The pods that a rule counts, where the index has them. */
export interface PodGroup {
  readonly domains: Domains;
  readonly byNode: Map<string, Pod[]>;
  /** The number of pods by domain. Domains without pods are left out. */
  readonly counts: Map<string, number>;
}

/**
 * Finds the pods that rules of affinity and spread count.
 * Replicas have the same rules, so each rule is counted once for all drains.
 */
export class PodGroups {
  readonly #index: WorkloadIndex;
  readonly #nodes: readonly Place[];
  readonly #domains = new Map<string, Domains>();
  readonly #groups = new Map<string, PodGroup>();
  readonly #ofPod = new Map<Pod, PodGroup[]>();
  #repelling: ReadonlyMap<Pod, readonly PodGroup[]> | undefined;

  constructor(index: WorkloadIndex, nodes: readonly Place[]) {
    this.#index = index;
    this.#nodes = nodes;
    index.onMove((pod, from, to) => {
      for (const group of this.#ofPod.get(pod) ?? []) {
        leave(group, pod, from);
        enter(group, pod, to);
      }
    });
  }

  /** The pods that all of these terms select. */
  selectedBy(terms: readonly PodTerm[], topologyKey: string): PodGroup {
    return remembered(this.#groups, JSON.stringify([terms, topologyKey]), () => {
      const [first = [], ...others] = terms.map((term) => this.#index.selectedBy(term));
      const sets = others.map((pods) => new Set(pods));
      const pods = first.filter((pod) => sets.every((set) => set.has(pod)));
      return this.#groupOf(pods, this.#domainsOf(topologyKey));
    });
  }

  /** The pods whose anti-affinity selects this one, with one group for each term. */
  repelling(pod: Pod): readonly PodGroup[] {
    this.#repelling ??= this.#findRepelling();
    return this.#repelling.get(pod) ?? [];
  }

  /**
   * A node counts only if it has the labels of all constraints of the pod.
   * Pods that are ending do not count (podtopologyspread/filtering.go).
   */
  spreadBy(pod: Pod, { selector, topologyKey, honorsAffinity, honorsTaints }: Spread): PodGroup {
    const labels = pod.spread.map((each) => each.topologyKey);
    const ofNodes = JSON.stringify([
      topologyKey,
      labels,
      honorsAffinity && [pod.nodeSelector, pod.nodeTerms],
      honorsTaints && pod.tolerations,
    ]);
    const isOpen = (node: Place): boolean => !isKeptOffByCordon(pod, node) && taintsAgainst(pod, node).length === 0;
    const counts = (node: Place): boolean =>
      labels.every((key) => Object.hasOwn(node.labels, key)) &&
      (!honorsAffinity || wantsNode(pod, node)) &&
      (!honorsTaints || isOpen(node));
    return remembered(this.#groups, JSON.stringify([pod.namespace, selector, ofNodes]), () => {
      const pods =
        selector === undefined
          ? []
          : this.#index.selected(pod.namespace, selector).filter(({ deleted }) => deleted === undefined);
      const domains = remembered(this.#domains, ofNodes, () => domainsOf(this.#nodes.filter(counts), topologyKey));
      return this.#groupOf(pods, domains);
    });
  }

  #groupOf(pods: readonly Pod[], domains: Domains): PodGroup {
    const group: PodGroup = { domains, byNode: new Map(), counts: new Map() };
    for (const pod of pods.filter((each) => !hasEnded(each))) {
      enter(group, pod, this.#index.nodeOf(pod));
      append(this.#ofPod, pod, group);
    }
    return group;
  }

  #domainsOf(topologyKey: string): Domains {
    return remembered(this.#domains, topologyKey, () => domainsOf(this.#nodes, topologyKey));
  }

  #findRepelling(): ReadonlyMap<Pod, readonly PodGroup[]> {
    const owners = new Map<string, { readonly term: PodTerm; readonly pods: Pod[] }>();
    for (const pod of this.#index.facts.pods)
      for (const term of pod.antiAffinity)
        remembered(owners, JSON.stringify(term), () => ({ term, pods: [] })).pods.push(pod);
    const repelling = new Map<Pod, PodGroup[]>();
    for (const { term, pods } of owners.values()) {
      const group = this.#groupOf(pods, this.#domainsOf(term.topologyKey));
      for (const pod of this.#index.selectedBy(term)) append(repelling, pod, group);
    }
    return repelling;
  }
}

function domainsOf(nodes: readonly Place[], topologyKey: string): Domains {
  const [byNode, sizes] = [new Map<string, string>(), new Map<string, number>()];
  for (const { name, labels } of nodes) {
    const domain = Object.hasOwn(labels, topologyKey) ? labels[topologyKey] : undefined;
    if (domain === undefined) continue;
    byNode.set(name, domain);
    sizes.set(domain, (sizes.get(domain) ?? 0) + 1);
  }
  return { byNode, sizes };
}

function enter(group: PodGroup, pod: Pod, node: string): void {
  append(group.byNode, node, pod);
  addCount(group, node, 1);
}

function leave(group: PodGroup, pod: Pod, node: string): void {
  group.byNode.set(node, group.byNode.get(node)?.filter((other) => other !== pod) ?? []);
  addCount(group, node, -1);
}

function addCount({ domains, counts }: PodGroup, node: string, pods: number): void {
  const domain = domains.byNode.get(node);
  if (domain === undefined) return;
  counts.set(domain, (counts.get(domain) ?? 0) + pods);
  if (counts.get(domain) === 0) counts.delete(domain);
}
