import { AppError } from '../../../errors/app-error.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { suggest } from '../../../spec/suggest.ts';
import { nameRanges } from '../../../util/name-ranges.ts';

/** The nodes that a command names. */
export interface NodeChoice {
  readonly names: readonly string[];
  readonly pools: readonly string[];
  readonly isAll: boolean;
}

/**
 * Names of the chosen nodes, in the order of the cluster.
 * Throws `usage` if the choice is empty or unclear, or names something that the file does not have.
 */
export function chooseNodes({ nodes }: Pick<Cluster, 'nodes'>, { names, pools, isAll }: NodeChoice): readonly string[] {
  const isNamed = names.length + pools.length > 0;
  if (isAll === isNamed)
    throw new AppError(
      'usage',
      isAll ? '--all stands for all nodes, and the command also names some' : 'the command names no node',
      { hint: HOW },
    );
  const all: readonly string[] = nodes.map(({ name }) => name);
  const allPools = [...new Set(nodes.flatMap(({ pool }) => pool ?? []))];
  expectKnown(names, all, 'node', (word) => {
    if (allPools.includes(word)) return `for the nodes of that pool, write --pool ${word}`;
    if (word === 'all') return 'for all nodes, write --all';
    if (word.includes(',')) return 'separate the names with spaces';
    const owner = nodes.find(({ name, address }) => address.openFor(name) === word);
    return owner && `write the name of the node with that address: ${owner.name}`;
  });
  expectKnown(pools, allPools, 'node in the pool', (word) =>
    all.includes(word) ? `${word} is a node. Name it without --pool` : undefined,
  );
  return nodes
    .filter(({ name, pool = '' }) => isAll || names.includes(name) || pools.includes(pool))
    .map(({ name }) => name);
}

const HOW = 'name nodes, or pools with --pool POOL, or use only --all';

const plain = (name: string): string => name.toLowerCase().replaceAll(/[-_.]/g, '');

function expectKnown(
  given: readonly string[],
  known: readonly string[],
  what: string,
  explain: (word: string) => string | undefined,
): void {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  // Numbered names differ in few letters, so a similar one is another machine, and no correction.
  const meant = /\d/.test(unknown) ? known.find((name) => plain(name) === plain(unknown)) : suggest(unknown, known);
  const others = known.length === 0 ? 'no node has a pool. Name the nodes' : `use one of ${nameRanges(known)}`;
  throw new AppError('usage', `the cluster file has no ${what} ${JSON.stringify(unknown)}`, {
    hint: explain(unknown) ?? (meant === undefined ? others : `did you mean ${meant}?`),
  });
}
