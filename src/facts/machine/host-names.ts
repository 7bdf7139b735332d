import { isIPv4Address } from '../../model/ranges.ts';
import { canonicalIPv6, isIPv6Address } from '../../model/ipv6.ts';
import type { HostNames } from '../../model/node-system.ts';
import { isSubdomain } from '../../model/object-names.ts';

/** Ends each line of `/etc/hosts` that comes from `os.hosts`. */
const NAME_MARK = '# kubewright: os.hosts';

export const isNameLine = (line: string): boolean => line.endsWith(NAME_MARK);

export const nameLines = (names: HostNames = {}): readonly string[] =>
  Object.entries(names).flatMap(([name, addresses]) => addresses.map((address) => `${address} ${name} ${NAME_MARK}`));

/** The names that these lines of `/etc/hosts` give an address. */
export function namesIn(lines: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (const line of lines) {
    const [address = '', ...names] = line.replace(/#.*/s, '').trim().toLowerCase().split(/\s+/);
    if (!isIPv4Address(address) && !isIPv6Address(address)) continue;
    for (const name of names.filter(isSubdomain)) found.set(name, [...(found.get(name) ?? []), canonicalIPv6(address)]);
  }
  return found;
}
