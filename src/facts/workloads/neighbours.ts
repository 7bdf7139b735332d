import { remembered } from '../../util/remembered.ts';
import type { NoPlace } from './concern.ts';
import type { Domains, PodGroup, PodGroups } from './pod-groups.ts';
import { ignoresCordon } from './selectors.ts';
import type { Place, Pod, Spread } from './workload-facts.ts';
import { append } from './workload-index.ts';

/** Why a node does not take a pod. Undefined if the rule accepts the node. */
export type Filter = (node: Place) => NoPlace | undefined;

/**
 * The pods of a group in each domain while some nodes are drained.
 * It stores only the differences, so a drain costs nothing for pods that stay.
 */
class Tally {
  readonly domains: Domains;
  /** The pods of the group on the drained nodes. */
  readonly leaving: ReadonlySet<Pod>;
  readonly #before: PodGroup['counts'];
  readonly #change = new Map<string, number>();
  #occupied: number;

  constructor({ domains, byNode, counts }: PodGroup, away: ReadonlySet<string>) {
    const nodes = away.size < byNode.size ? [...away] : [...byNode.keys()].filter((node) => away.has(node));
    this.domains = domains;
    const leavingOf = (node: string): readonly Pod[] => byNode.get(node)?.filter(({ sort }) => sort === 'plain') ?? [];
    this.leaving = new Set(nodes.flatMap(leavingOf));
    this.#before = counts;
    this.#occupied = counts.size;
    for (const node of nodes) this.add(node, -leavingOf(node).length);
  }

  get isEmpty(): boolean {
    return this.#occupied === 0;
  }

  in(domain: string | undefined): number {
    return domain === undefined ? 0 : (this.#before.get(domain) ?? 0) + (this.#change.get(domain) ?? 0);
  }

  near({ name }: Place): number {
    return this.in(this.domains.byNode.get(name));
  }

  add(node: string, pods: number): void {
    const domain = this.domains.byNode.get(node);
    if (domain === undefined) return;
    this.#occupied += Math.sign(this.in(domain) + pods) - Math.sign(this.in(domain));
    this.#change.set(domain, (this.#change.get(domain) ?? 0) + pods);
  }
}

/**
 * The scheduler's filters `PodTopologySpread` and `InterPodAffinity` (pkg/scheduler/framework/plugins), while the pods
 * of the nodes `away` move.
 */
export class Neighbours {
  readonly #groups: PodGroups;
  readonly #away: ReadonlySet<string>;
  readonly #tallies = new Map<PodGroup, Tally>();
  readonly #counting = new Map<Pod, Tally[]>();
  readonly #moved = new Map<Pod, string>();
  readonly #closed = new Map<Domains, ReadonlySet<string>>();
  readonly #followed = new Set<Tally>();

  constructor(groups: PodGroups, away: ReadonlySet<string>) {
    this.#groups = groups;
    this.#away = away;
  }

  movedTo(pod: Pod): string | undefined {
    return this.#moved.get(pod);
  }

  move(pod: Pod, node: string): void {
    this.#moved.set(pod, node);
    for (const tally of this.#counting.get(pod) ?? []) tally.add(node, 1);
  }

  /**
   * The moving pods that this one must follow. The scheduler tries it again when they have their nodes.
   * Returns each group of them only once.
   */
  takeLeaders(pod: Pod): readonly Pod[] {
    const [tally] = this.#attracting(pod);
    if (tally === undefined || tally.leaving.has(pod) || this.#followed.has(tally)) return [];
    this.#followed.add(tally);
    return [...tally.leaving].filter(({ controller, deleted }) => controller !== undefined && deleted === undefined);
  }

  /** Valid until the next move. */
  filtersOf(pod: Pod): readonly Filter[] {
    const avoid = (group: PodGroup, why: string): Filter => {
      const tally = this.#tallyOf(group);
      return (node) => (tally.near(node) > 0 ? { why, isCertain: true } : undefined);
    };
    return [
      ...pod.spread.map((spread) => this.#spreadFilter(pod, spread)),
      ...(pod.affinity.length === 0 ? [] : [this.#affinityFilter(pod)]),
      ...pod.antiAffinity.map((term) => avoid(this.#groups.selectedBy([term], term.topologyKey), 'anti-affinity')),
      ...this.#groups.repelling(pod).map((group) => avoid(group, 'anti-affinity of other pods')),
    ];
  }

  #tallyOf(group: PodGroup): Tally {
    return remembered(this.#tallies, group, () => {
      const tally = new Tally(group, this.#away);
      for (const pod of tally.leaving) {
        const node = this.#moved.get(pod);
        if (node === undefined) append(this.#counting, pod, tally);
        else tally.add(node, 1);
      }
      return tally;
    });
  }

  /** Only pods that match all terms count, for each of them. */
  #attracting({ affinity }: Pod): readonly Tally[] {
    return affinity.map(({ topologyKey }) => this.#tallyOf(this.#groups.selectedBy(affinity, topologyKey)));
  }

  #affinityFilter(pod: Pod): Filter {
    const tallies = this.#attracting(pod);
    // The first pod of a group that wants to be together may go anywhere.
    const isFirst = tallies.every((tally) => tally.isEmpty && tally.leaving.has(pod));
    // The scheduler may choose other nodes for the pods that it follows.
    const isCertain = tallies.every(({ leaving }) => leaving.size === 0);
    return (node) =>
      tallies.every((tally) => (isFirst ? tally.domains.byNode.has(node.name) : tally.near(node) > 0))
        ? undefined
        : { why: 'pod affinity', isCertain };
  }

  #spreadFilter(pod: Pod, spread: Spread): Filter {
    const { topologyKey, maxSkew, minDomains, honorsTaints } = spread;
    const tally = this.#tallyOf(this.#groups.spreadBy(pod, spread));
    const countsDrained = !honorsTaints || ignoresCordon(pod);
    const fewest = fewestOf(tally, countsDrained ? new Set() : this.#closedOf(tally.domains), minDomains);
    const most = fewest + maxSkew - Number(tally.leaving.has(pod));
    return ({ labels }) => {
      if (!Object.hasOwn(labels, topologyKey)) return { why: `no label ${topologyKey}`, isCertain: true };
      return tally.in(labels[topologyKey]) > most
        ? { why: `spread constraint for ${topologyKey}`, isCertain: true, countsDrained }
        : undefined;
    };
  }

  /** The domains whose nodes are all drained. */
  #closedOf(domains: Domains): ReadonlySet<string> {
    return remembered(this.#closed, domains, () => {
      const drained = new Map<string, number>();
      for (const domain of [...this.#away].flatMap((node) => domains.byNode.get(node) ?? []))
        drained.set(domain, (drained.get(domain) ?? 0) + 1);
      return new Set([...drained].flatMap(([domain, nodes]) => (nodes === domains.sizes.get(domain) ? [domain] : [])));
    });
  }
}

/**
 * The scheduler's "global minimum". The search ends at the first empty domain,
 * so it is never much longer than the group.
 */
function fewestOf(tally: Tally, closed: ReadonlySet<string>, minDomains: number): number {
  const { sizes } = tally.domains;
  let fewest = sizes.size - closed.size < minDomains ? 0 : Number.POSITIVE_INFINITY;
  for (const domain of sizes.keys()) {
    if (fewest === 0) break;
    if (!closed.has(domain)) fewest = Math.min(fewest, tally.in(domain));
  }
  return fewest;
}
