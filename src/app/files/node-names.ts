import { lookup } from 'node:dns/promises';
import { loadCluster, type LoadOptions, type LoadResult } from '../../spec/load-cluster.ts';

/** Finds the IPv4 addresses of a name. With `never`, nodes with a name get stand-ins. */
export type LookUp = ((name: string) => Promise<readonly string[]>) | 'never';

export interface NameOptions {
  /** Default: the resolver of the workstation. */
  readonly lookUp?: LookUp | undefined;
  /** Whether a name without an address is an error. */
  readonly needsAddresses?: boolean;
}

async function askResolver(name: string): Promise<readonly string[]> {
  const answers = await lookup(name, { family: 4, all: true }).catch(() => []);
  return answers.map(({ address }) => address);
}

/** Like `loadCluster`. If nodes have DNS names as addresses, it looks them up and loads the file again. */
export async function loadWithNames(
  text: string,
  path: string,
  { lookUp = askResolver, needsAddresses = false, ...options }: LoadOptions & NameOptions,
): Promise<LoadResult> {
  const names = new Set<string>();
  const first = loadCluster(text, path, { ...options, addressesOf: (name) => void names.add(name) });
  if (names.size === 0 || lookUp === 'never') return first;
  const answers = await Promise.all([...names].map(async (name) => [name, [...new Set(await lookUp(name))]] as const));
  const found = new Map(answers.filter(([, addresses]) => needsAddresses || addresses.length === 1));
  return loadCluster(text, path, { ...options, addressesOf: (name) => found.get(name) });
}
