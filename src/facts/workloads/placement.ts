import { lacking, minus } from './amounts.ts';
import { selects, selectsNode, tolerates, wantsNode } from './selectors.ts';
import type { Amounts, AntiAffinity, Place, Pod } from './workload-facts.ts';
import { hasEnded } from './workload-facts.ts';
import type { WorkloadIndex } from './workload-index.ts';
import { append } from './workload-index.ts';

/** Why no node takes the replacement of a pod. */
export interface NoPlace {
  readonly why: string;
  /** False if room may appear: the scheduler may pack or preempt better, or a node may recover. */
  readonly isCertain: boolean;
}

const UNSCHEDULABLE = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' } as const;

/** Whether the scheduler may put the pod on a cordoned node. */
export const ignoresCordon = ({ tolerations }: Pod): boolean => tolerates(tolerations, UNSCHEDULABLE);

/** What stays the same for all drains of a plan. */
export class Places {
  readonly index: WorkloadIndex;
  readonly all: readonly Place[];
  readonly byName: ReadonlyMap<string, Place>;
  readonly #free = new Map<string, Amounts | undefined>();
  readonly #avoided = new Map<string, readonly Pod[]>();

  constructor(index: WorkloadIndex, all: readonly Place[]) {
    this.index = index;
    this.all = all;
    this.byName = new Map(all.map((place) => [place.name, place]));
    for (const { name, allocatable } of all) this.#free.set(name, allocatable && index.activeOn(name).reduce((free, { requests }) => minus(free, requests), allocatable));
  }

  freeOn(node: string): Amounts | undefined {
    return this.#free.get(node);
  }

  /** The running pods that a term selects. */
  avoidedBy(term: AntiAffinity): readonly Pod[] {
    const key = JSON.stringify(term);
    const pods = this.#avoided.get(key) ?? term.namespaces.flatMap((namespace) => this.index.selected(namespace, term.selector)).filter((pod) => !hasEnded(pod));
    this.#avoided.set(key, pods);
    return pods;
  }
}

/**
 * Finds nodes for the replacements of pods, while the nodes `away` take none. It knows the scheduler's filters for volumes, node affinity, taints, anti-affinity, host
 * ports and resources. It does not know spread constraints, pod affinity and preemption.
 */
export class Placement {
  readonly #places: Places;
  readonly #away: ReadonlySet<string>;
  readonly #free = new Map<string, Amounts | undefined>();
  readonly #placed = new Map<string, Pod[]>();
  /** Replicas share an answer, so that a full cluster is searched once for each workload. */
  readonly #failed = new Map<string, NoPlace>();
  /** The search starts after the last node that took a pod. That spreads the pods, as the scheduler does. */
  #next = 0;

  constructor(places: Places, away: ReadonlySet<string>) {
    this.#places = places;
    this.#away = away;
  }

  /** Reserves room for the pod's replacement, or tells why there is none. */
  place(pod: Pod): NoPlace | undefined {
    const { all } = this.#places;
    const workload = JSON.stringify([pod.namespace, pod.controller, pod.claims, pod.requests, pod.nodeSelector, pod.nodeTerms]);
    const known = this.#failed.get(workload);
    if (known !== undefined) return known;
    const avoided = this.#avoidedDomains(pod);
    const reasons = new Map<string, NoPlace[]>();
    for (let tried = 0; tried < all.length; tried += 1) {
      const node = all[(this.#next + tried) % all.length];
      if (node === undefined || this.#away.has(node.name)) continue;
      const reason = this.#whyNever(pod, node, avoided) ?? this.#whyNotNow(pod, node);
      if (reason === undefined) return this.#reserve(pod, node, tried);
      append(reasons, reason.why, reason);
    }
    const counted = [...reasons].map(([why, { length }]) => `${why} (${length})`).sort();
    const answer = {
      why: counted.length === 0 ? 'there is no other node' : `no other node takes it: ${counted.join(', ')}`,
      isCertain: [...reasons.values()].flat().every(({ isCertain }) => isCertain),
    };
    this.#failed.set(workload, answer);
    return answer;
  }

  #reserve(pod: Pod, { name }: Place, tried: number): undefined {
    const free = this.#freeOn(name);
    this.#free.set(name, free && minus(free, pod.requests));
    append(this.#placed, name, pod);
    this.#next += tried + 1;
    return undefined;
  }

  #freeOn(node: string): Amounts | undefined {
    return this.#free.get(node) ?? this.#places.freeOn(node);
  }

  /** For each term of its anti-affinity, the label of nodes and its values where a selected pod runs. */
  #avoidedDomains({ antiAffinity }: Pod): readonly (readonly [string, ReadonlySet<string | undefined>])[] {
    return antiAffinity.map((term) => {
      const isSelected = ({ namespace, labels }: Pod): boolean => term.namespaces.includes(namespace) && selects(term.selector, labels);
      const staying = this.#places.avoidedBy(term).flatMap(({ node }) => (this.#away.has(node) ? [] : [node]));
      const moved = [...this.#placed].flatMap(([node, pods]) => (pods.some(isSelected) ? [node] : []));
      return [term.topologyKey, new Set([...staying, ...moved].map((node) => this.#places.byName.get(node)?.labels[term.topologyKey]))];
    });
  }

  #whyNever(pod: Pod, node: Place, avoided: readonly (readonly [string, ReadonlySet<string | undefined>])[]): NoPlace | undefined {
    const never = (why: string): NoPlace => ({ why, isCertain: true });
    const volume = this.#places.index.volumesOf(pod).find(({ nodeTerms }) => !selectsNode(nodeTerms, node));
    if (volume !== undefined) return never(`no access to its volume ${volume.name}`);
    if (!wantsNode(pod, node)) return never('node selector or affinity');
    const taint = node.taints.find((each) => each.effect !== 'PreferNoSchedule' && !each.key.startsWith('node.kubernetes.io/') && !tolerates(pod.tolerations, each));
    if (taint !== undefined) return never(`taint ${taint.key}`);
    return avoided.some(([key, values]) => node.labels[key] !== undefined && values.has(node.labels[key])) ? never('anti-affinity') : undefined;
  }

  #whyNotNow(pod: Pod, node: Place): NoPlace | undefined {
    const notNow = (why: string): NoPlace => ({ why, isCertain: false });
    // kubewright uncordons the nodes of an interrupted run first.
    if (node.isCordoned && !node.isMarked && !ignoresCordon(pod)) return notNow('cordoned');
    const taint = node.taints.find((each) => each.effect !== 'PreferNoSchedule' && each.key !== UNSCHEDULABLE.key && !tolerates(pod.tolerations, each));
    if (taint !== undefined) return notNow(`taint ${taint.key}`);
    const port = pod.hostPorts.find((own) => this.#portsOn(node.name).some(({ port, address }) => port === own.port && [own.address, ''].includes(own.address && address)));
    if (port !== undefined) return notNow(`host port ${port.port} in use`);
    const free = this.#freeOn(node.name);
    const [short] = free === undefined ? [] : lacking(pod.requests, free);
    return short === undefined ? undefined : notNow(short === 'pods' ? 'too many pods' : `too little ${short}`);
  }

  #portsOn(node: string): Pod['hostPorts'] {
    return [...this.#places.index.activeOn(node), ...(this.#placed.get(node) ?? [])].flatMap(({ hostPorts }) => hostPorts);
  }
}
