import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import { suggest } from '../../spec/suggest.ts';
import { nameRanges } from '../../util/name-ranges.ts';

/** The nodes that a command names. */
export interface NodeChoice {
  readonly names: readonly string[];
  readonly pools: readonly string[];
  readonly isAll: boolean;
}

/** Names of the chosen nodes, in the order of the cluster. Throws `usage` if the choice is empty or unclear, or names something that the file does not have. */
export function chooseNodes({ nodes }: Pick<Cluster, 'nodes'>, { names, pools, isAll }: NodeChoice): readonly string[] {
  const isNamed = names.length + pools.length > 0;
  if (isAll === isNamed) throw new AppError('usage', isAll ? '--all stands for all nodes, and the command also names some' : 'the command names no node', { hint: HOW });
  const all: readonly string[] = nodes.map(({ name }) => name);
  expectKnown(names, all, 'node');
  expectKnown(pools, [...new Set(nodes.flatMap(({ pool }) => pool ?? []))], 'node in the pool');
  return nodes.filter(({ name, pool = '' }) => isAll || names.includes(name) || pools.includes(pool)).map(({ name }) => name);
}

const HOW = 'name nodes, or pools with --pool POOL, or use only --all';

function expectKnown(given: readonly string[], known: readonly string[], what: string): void {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const meant = suggest(unknown, known);
  const others = known.length === 0 ? 'no node has a pool. Name the nodes' : `use one of ${nameRanges(known)}`;
  throw new AppError('usage', `the cluster file has no ${what} ${JSON.stringify(unknown)}`, { hint: meant === undefined ? others : `did you mean ${meant}?` });
}
