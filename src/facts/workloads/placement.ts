import { lacking, minus } from './amounts.ts';
import type { NoPlace } from './concern.ts';
import { Neighbours, type Filter } from './neighbours.ts';
import { NodesByLabel } from './nodes-by-label.ts';
import { PodGroups } from './pod-groups.ts';
import { isKeptOffByCordon, isSilent, selectsNode, taintsAgainst, wantsNode } from './selectors.ts';
import type { Amounts, Place, Pod, Volume } from './workload-facts.ts';
import { append, type WorkloadIndex } from './workload-index.ts';

/** The nodes that may take pods, with what all drains of a plan share. */
export class Places {
  readonly index: WorkloadIndex;
  readonly all: readonly Place[];
  readonly byName: ReadonlyMap<string, Place>;
  readonly byLabel: NodesByLabel;
  readonly groups: PodGroups;

  constructor(index: WorkloadIndex, all: readonly Place[]) {
    this.index = index;
    this.all = all;
    this.groups = new PodGroups(index, all);
    this.byName = new Map(all.map((place) => [place.name, place]));
    this.byLabel = new NodesByLabel(all);
  }
}

const noAccessTo = ({ name }: Volume): string => `no access to its volume ${name}`;

/** Why a node does not take a pod, wherever the other pods are. */
export function whyExcluded(pod: Pod, node: Place, index: WorkloadIndex): string | undefined {
  const volume = index.volumesOf(pod).find(({ nodeTerms }) => !selectsNode(nodeTerms, node));
  if (volume !== undefined) return noAccessTo(volume);
  if (!wantsNode(pod, node)) return 'node selector or affinity';
  const taint = taintsAgainst(pod, node).find(({ key }) => !key.startsWith('node.kubernetes.io/'));
  return taint && `taint ${taint.key}`;
}

function noneTakesIt(reasons: readonly (readonly [why: string, nodes: number])[]): string {
  const counted = reasons.map(([why, nodes]) => `${why} (${nodes})`).sort();
  return counted.length === 0 ? 'there is no other node' : `no other node takes it: ${counted.join(', ')}`;
}

/**
 * Finds nodes for the replacements of pods, while the nodes `away` take none. It knows the scheduler's filters for
 * volumes, node affinity, taints, spread constraints, pod affinity and anti-affinity, host ports and resources.
 * It does not know preemption.
 */
export class Placement {
  readonly #places: Places;
  readonly #away: ReadonlySet<string>;
  readonly #free = new Map<string, Amounts | undefined>();
  readonly #placed = new Map<string, Pod[]>();
  readonly #neighbours: Neighbours;
  /** A pod may have had its turn early, because another one follows it. */
  readonly #answers = new Map<Pod, NoPlace | undefined>();
  /** Replicas share an answer, so that a full cluster is searched once for each workload. */
  readonly #failed = new Map<string, NoPlace>();
  /** The search starts after the last node that took a pod. That spreads the pods, as the scheduler does. */
  #next = 0;

  readonly #further: number;

  /** `further`: the search goes on for so many nodes after the first that fits, and takes the emptiest. */
  constructor(places: Places, away: ReadonlySet<string>, further = 0) {
    this.#further = further;
    this.#places = places;
    this.#away = away;
    this.#neighbours = new Neighbours(places.groups, away);
  }

  /** Reserves room for the pod's replacement, or tells why there is none. */
  place(pod: Pod): NoPlace | undefined {
    if (this.#answers.has(pod)) return this.#answers.get(pod);
    // Pods may follow each other in a circle.
    this.#answers.set(pod, undefined);
    for (const leader of this.#neighbours.takeLeaders(pod)) this.place(leader);
    const answer = this.#search(pod);
    this.#answers.set(pod, answer);
    return answer;
  }

  /** The node that `place` has found for the pod's replacement. */
  nodeFor(pod: Pod): string | undefined {
    return this.#neighbours.movedTo(pod);
  }

  #search(pod: Pod): NoPlace | undefined {
    const { all } = this.#places;
    const workload = JSON.stringify([
      pod.namespace,
      pod.controller,
      pod.claims,
      pod.requests,
      pod.nodeSelector,
      pod.nodeTerms,
    ]);
    const known = this.#failed.get(workload);
    if (known !== undefined) return known;
    const stranded = this.#whyStranded(pod);
    if (stranded !== undefined) return stranded;
    const filters = this.#neighbours.filtersOf(pod);
    const reasons = new Map<string, NoPlace[]>();
    const fitting: { readonly node: Place; readonly tried: number; readonly room: number }[] = [];
    for (let tried = 0; tried < all.length && tried <= (fitting[0]?.tried ?? tried) + this.#further; tried += 1) {
      const node = all[(this.#next + tried) % all.length];
      if (node === undefined || this.#away.has(node.name)) continue;
      const reason = this.#whyNever(pod, node, filters) ?? this.#whyNotNow(pod, node);
      if (reason === undefined) fitting.push({ node, tried, room: this.#roomAfter(pod, node) });
      else append(reasons, reason.why, reason);
    }
    const [best] = fitting.toSorted((a, b) => b.room - a.room);
    if (best !== undefined) return this.#reserve(pod, best.node, best.tried);
    const found = [...reasons.values()].flat();
    const answer = {
      why: noneTakesIt([...reasons].map(([why, { length }]) => [why, length])),
      isCertain: found.every(({ isCertain }) => isCertain),
      countsDrained: found.some(({ countsDrained }) => countsDrained === true),
    };
    this.#failed.set(workload, answer);
    return answer;
  }

  /** Each local volume is another one, so its pod shares no answer. This gives it without a search of all nodes. */
  #whyStranded(pod: Pod): NoPlace | undefined {
    const { all, byName, byLabel, index } = this.#places;
    const volume = index.volumesOf(pod).find(({ nodeTerms }) => nodeTerms !== undefined);
    if (volume?.nodeTerms === undefined) return undefined;
    if (byLabel.selectsAny(volume.nodeTerms, ({ name }) => !this.#away.has(name))) return undefined;
    const others = all.length - [...this.#away].filter((name) => byName.has(name)).length;
    const why = noneTakesIt(others === 0 ? [] : [[noAccessTo(volume), others]]);
    return { why, isCertain: true, countsDrained: false };
  }

  /** As the scheduler's score `LeastAllocated`. The number of pods stands for those without requests. */
  #roomAfter({ requests }: Pod, node: Place): number {
    const [all, free] = [this.#places.index.allocatableOf(node), this.#freeOn(node)];
    const share = (name: string): number =>
      all && free ? ((free[name] ?? 0) - (requests[name] ?? 0)) / (all[name] || 1) : 1;
    return share('cpu') + share('memory') + share('pods');
  }

  #reserve(pod: Pod, node: Place, tried: number): undefined {
    const [{ name }, free] = [node, this.#freeOn(node)];
    this.#free.set(name, free && minus(free, pod.requests));
    append(this.#placed, name, pod);
    this.#neighbours.move(pod, name);
    this.#next += tried + 1;
    return undefined;
  }

  #freeOn(node: Place): Amounts | undefined {
    return this.#free.get(node.name) ?? this.#places.index.freeOn(node);
  }

  #whyNever(pod: Pod, node: Place, filters: readonly Filter[]): NoPlace | undefined {
    const why = whyExcluded(pod, node, this.#places.index);
    if (why !== undefined) return { why, isCertain: true };
    // The drain of a broken node may be part of its cure, which another broken node must not prevent.
    if (node.staysDown)
      return { why: 'down', isCertain: !isSilent(this.#places.byName.get(this.#places.index.nodeOf(pod))) };
    return filters.reduce<NoPlace | undefined>((found, filter) => found ?? filter(node), undefined);
  }

  #whyNotNow(pod: Pod, node: Place): NoPlace | undefined {
    const notNow = (why: string): NoPlace => ({ why, isCertain: false });
    if (isKeptOffByCordon(pod, node)) return notNow('cordoned');
    const [taint] = taintsAgainst(pod, node);
    if (taint !== undefined) return notNow(`taint ${taint.key}`);
    const port = pod.hostPorts.find((own) =>
      this.#portsOn(node.name).some(
        ({ port, address }) => port === own.port && [own.address, ''].includes(own.address && address),
      ),
    );
    if (port !== undefined) return notNow(`host port ${port.port} in use`);
    const free = this.#freeOn(node);
    const [short] = free === undefined ? [] : lacking(pod.requests, free);
    return short === undefined ? undefined : notNow(short === 'pods' ? 'too many pods' : `too little ${short}`);
  }

  #portsOn(node: string): Pod['hostPorts'] {
    return [...this.#places.index.activeOn(node), ...(this.#placed.get(node) ?? [])].flatMap(
      ({ hostPorts }) => hostPorts,
    );
  }
}
