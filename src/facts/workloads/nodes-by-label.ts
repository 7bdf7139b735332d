import { selectsNode } from './selectors.ts';
import type { NodeTerm, Place } from './workload-facts.ts';
import { append } from './workload-index.ts';

const labelOf = (key: string, value: string): string => `${key}=${value}`;

/** Finds the nodes of a node affinity. A term that names a label's values is only tried on the nodes that have them. */
export class NodesByLabel {
  readonly #all: readonly Place[];
  readonly #byLabel = new Map<string, Place[]>();

  constructor(all: readonly Place[]) {
    this.#all = all;
    for (const node of all)
      for (const [key, value] of Object.entries(node.labels)) append(this.#byLabel, labelOf(key, value), node);
  }

  /** Whether the terms select a node for which `counts` holds. */
  selectsAny(terms: readonly NodeTerm[], counts: (node: Place) => boolean): boolean {
    return terms.some((term) => this.#candidates(term).some((node) => counts(node) && selectsNode([term], node)));
  }

  #candidates({ matchExpressions = [] }: NodeTerm): readonly Place[] {
    const named = matchExpressions.find(({ operator }) => operator === 'In');
    if (named === undefined) return this.#all;
    return (named.values ?? []).flatMap((value) => this.#byLabel.get(labelOf(named.key, value)) ?? []);
  }
}
