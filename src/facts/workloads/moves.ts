import { remembered } from '../../util/remembered.ts';
import type { DrainVerdict } from './judge-drain.ts';
import { Placement, Places } from './placement.ts';
import type { Place, Pod } from './workload-facts.ts';
import type { WorkloadIndex } from './workload-index.ts';

/** Nodes with the same key take no pods from each other. */
export interface Turn {
  readonly node: string;
  readonly key: string;
  readonly leaves?: { readonly forGood: boolean };
}

/** In a large cluster, the scheduler does not compare all nodes either. */
const COMPARED_NODES = 10;

/**
 * Follows the pods from drain to drain, and records in the index where the scheduler is likely to put them.
 * A pod without another place comes back to its node.
 */
export class Moves {
  readonly #index: WorkloadIndex;
  readonly #later: readonly Place[];
  readonly #turns: ReadonlyMap<string, Turn>;
  readonly #byKey: ReadonlyMap<string, readonly Turn[]>;
  readonly #places = new Map<string, Places>();
  readonly #gone = new Set<string>();
  /** Drains that follow each other with the same key share a placement. */
  #open:
    | { readonly key: string; readonly placement: Placement; readonly drained: [Turn, readonly Pod[]][] }
    | undefined;

  /** `later`: the nodes at the time of a removal. */
  constructor(index: WorkloadIndex, later: readonly Place[], turns: readonly Turn[]) {
    this.#index = index;
    this.#later = later;
    this.#turns = new Map(turns.map((turn) => [turn.node, turn]));
    this.#byKey = Map.groupBy(turns, ({ key }) => key);
  }

  drain(node: string, judge: (placement: Placement) => DrainVerdict): DrainVerdict {
    const turn = this.#turns.get(node) ?? { node, key: node };
    if (this.#open?.key !== turn.key) this.settled();
    this.#open ??= { key: turn.key, placement: this.#placementFor(turn), drained: [] };
    const verdict = judge(this.#open.placement);
    this.#open.drained.push([turn, verdict.moves]);
    return verdict;
  }

  /** The index after all drains so far. */
  settled(): WorkloadIndex {
    for (const [{ node, leaves }, pods] of this.#open?.drained ?? []) {
      for (const pod of pods) this.#index.move(pod, this.#open?.placement.nodeFor(pod) ?? node);
      if (leaves?.forGood === true) this.#gone.add(node);
    }
    this.#open = undefined;
    return this.#index;
  }

  #placementFor({ key, leaves }: Turn): Placement {
    const all = leaves === undefined ? this.#index.facts.nodes : this.#later;
    const staying = (): Places =>
      new Places(
        this.#index,
        all.filter(({ name }) => !this.#gone.has(name)),
      );
    const places = remembered(this.#places, `${all === this.#later} ${this.#gone.size}`, staying);
    return new Placement(places, new Set(this.#byKey.get(key)?.map(({ node }) => node)), COMPARED_NODES);
  }
}
