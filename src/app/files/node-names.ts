import { lookup } from 'node:dns/promises';
import { loadCluster, type LoadOptions, type LoadResult } from '../../spec/load-cluster.ts';
import type { AddressesOf } from '../../spec/named-addresses.ts';

/** Finds the IPv4 addresses of a name. With `never`, nodes with a name get stand-ins. */
export type LookUp = ((name: string) => Promise<readonly string[]>) | 'never';

export interface NameOptions {
  /** Default: the resolver of the workstation. */
  readonly lookUp?: LookUp | undefined;
  /** Whether a name without an address is an error. */
  readonly needsAddresses?: boolean;
  /** By node, for names without an answer. With `later`, these nodes get stand-ins and are listed as `unanswered`. */
  readonly recorded?: ReadonlyMap<string, string> | 'later' | undefined;
}

async function askResolver(name: string): Promise<readonly string[]> {
  const answers = await lookup(name, { family: 4, all: true }).catch(() => []);
  return answers.map(({ address }) => address);
}

/** Like `loadCluster`. If nodes have DNS names as addresses, it looks them up and loads the file again. */
export async function loadWithNames(
  text: string,
  path: string,
  { lookUp = askResolver, needsAddresses = false, recorded, ...options }: LoadOptions & NameOptions,
): Promise<LoadResult & { readonly unanswered?: readonly string[] }> {
  const names = new Set<string>();
  const first = loadCluster(text, path, { ...options, addressesOf: (name) => void names.add(name) });
  if (names.size === 0 || lookUp === 'never') return first;
  const answers = await Promise.all([...names].map(async (name) => [name, [...new Set(await lookUp(name))]] as const));
  const found = new Map(answers.filter(([, addresses]) => needsAddresses || addresses.length === 1));
  const unanswered: string[] = [];
  const addressesOf: AddressesOf = (name, node) => {
    const addresses = found.get(name);
    if (addresses?.length !== 0) return addresses;
    if (recorded === 'later') return void unanswered.push(node);
    const address = recorded?.get(node);
    return address === undefined ? [] : [address];
  };
  const result = loadCluster(text, path, { ...options, addressesOf });
  return unanswered.length === 0 ? result : { ...result, unanswered };
}
