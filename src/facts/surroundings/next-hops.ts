import { isIPv4Address } from '../../model/ranges.ts';
import { command } from '../../shell/quote.ts';
import { programText } from '../../shell/shell-file.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';

/** Where a node's kernel would send a packet. `none`: it rejects it. `local`: the node has that address itself. */
export type NextHop =
  | { readonly kind: 'none' | 'local' }
  | {
      readonly kind: 'link';
      readonly link: string;
      readonly gateway?: string;
      /** For a VXLAN link: the address to which it sends the wrapped packet, or `none` without an entry. */
      readonly remote?: string;
    };

export function nextHopsShell(addresses: readonly string[]): string {
  return `${command('set', '--', ...addresses)}\n${programText('facts/surroundings/next-hops.sh')}`;
}

/** By address. An address about which the kernel could not be asked has no entry. */
export function parseNextHops(text = ''): ReadonlyMap<string, NextHop> {
  return new Map(
    linesOf(text).flatMap((line): readonly (readonly [string, NextHop])[] => {
      const [address = '', kind, link = '', gateway = '', remote = ''] = fieldsOf(line, 5);
      if (kind === 'none' || kind === 'local') return [[address, { kind }]];
      if (kind !== 'link' || !/^[\w.@-]{1,15}$/.test(link)) return [];
      const hasRemote = remote === 'none' || isIPv4Address(remote);
      return [[address, { kind, link, ...(isIPv4Address(gateway) && { gateway }), ...(hasRemote && { remote }) }]];
    }),
  );
}
