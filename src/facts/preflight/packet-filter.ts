import { CLUSTER_CHAINS } from '../../shell/ledger-shell.ts';
import { fieldsOf } from '../observe/sections.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** A chain of the packet filter. Its rules are in the syntax of nftables. */
export interface PacketChain {
  /** `ip filter FORWARD`, or `legacy filter FORWARD` for the old iptables. */
  readonly name: string;
  /** For a base chain its hook, such as `input`. Empty for a chain that other rules jump to. */
  readonly hook: string;
  readonly policy: string;
  readonly rules: readonly PacketRule[];
}

export interface PacketRule {
  readonly text: string;
  /** The command that removes it. */
  readonly removal: string;
}

/**
 * Chains of Kubernetes, its network plugins and Docker. They affect only their own packets, and there may be thousands.
 */
const OTHERS = `^(${CLUSTER_CHAINS}|DOCKER.*|cali-.*|CILIUM_.*|WEAVE.*)$`;
const MOST_LINES = 400;

export const isOfOthers = (chain: string): boolean => new RegExp(OTHERS).test(chain);

/** Succeeds if the kernel has nftables, or if a query cannot load a module. A look must not load modules. */
export const HAS_NFTABLES =
  '{ read -r k < /proc/sys/kernel/osrelease; k=/lib/modules/$k; [ -d /sys/module/nf_tables ] || [ ! -d "$k" ] || ' +
  'grep -qsF /nf_tables.ko "$k/modules.builtin"; } && command -v nft >/dev/null';

/** Prints the chains of nftables and of the old iptables, which exist independently. */
export const PACKET_FILTER = shellFile('facts/preflight/packet-filter.sh', {
  values: { OTHER_CHAINS: OTHERS, MOST_LINES },
  shell: { HAS_NFTABLES },
});

/** The program for a chain that was read in the syntax of iptables. */
export const iptablesOf = (chain: string): string | undefined =>
  /^(legacy|nft) /.test(chain) ? `iptables-${chain.split(' ')[0]}` : undefined;

export const NFT_CRASHED = 'nft crashes when it lists the rules';

/** Why some chains are missing, from the lines `unread|STATUS`. */
export function whyUnread([status]: readonly string[]): string | undefined {
  if (status === undefined) return undefined;
  if (status === '124') return 'nft did not list all rules in time';
  return status === '134' || status === '139' ? NFT_CRASHED : 'nft could not list the rules';
}

/** Chains in the output of `PACKET_FILTER`. */
export function parsePacketFilter(chains: readonly string[], rules: readonly string[]): readonly PacketChain[] {
  return chains.map((line) => {
    const [name = '', hook = '', policy = ''] = fieldsOf(line, 3);
    const own = rules.flatMap((rule) => (rule.startsWith(`${name}|`) ? [rule.slice(name.length + 1)] : []));
    return {
      name,
      hook,
      policy,
      rules: own.map((text) => (iptablesOf(name) ? legacyRule(name, text) : nftRule(name, text))),
    };
  });
}

/** `nft -a` ends a rule with `... # handle 7`. */
function nftRule(chain: string, line: string): PacketRule {
  const [, text = line, handle = 'HANDLE'] = /^(.*?)\s*# handle (\d+)$/.exec(line) ?? [];
  const words = text.replaceAll(/counter packets \d+ bytes \d+ ?|comment "[^"]*" ?/g, '').trim();
  return { text: words, removal: `nft delete rule ${chain} handle ${handle}` };
}

/** Options of iptables in the syntax of nftables. Other options are not understood and stay as they are. */
const LEGACY_WORDS: readonly (readonly [pattern: RegExp, words: string])[] = [
  [/-m comment --comment ("[^"]*"|\S+)/g, ''],
  [/-m (tcp|udp|conntrack|state|multiport)\b/g, ''],
  [/! -([sdio]) (\S+)/g, '-$1 != $2'],
  [/-s /g, 'ip saddr '],
  [/-d /g, 'ip daddr '],
  [/-i /g, 'iifname '],
  [/-o /g, 'oifname '],
  [/-p (\w+)/g, 'ip protocol $1'],
  [/--(dport|sport)s? /g, 'th $1 '],
  [/--(ct)?state /g, 'ct state '],
  [/-j ACCEPT$/g, 'accept'],
  [/-j DROP$/g, 'drop'],
  [/-j RETURN$/g, 'return'],
  [/-j REJECT\b.*/g, 'reject'],
  [/-j /g, 'jump '],
  [/-g /g, 'goto '],
];

function legacyRule(name: string, line: string): PacketRule {
  const [, chain = '', rest = ''] = /^-A (\S+) ?(.*)$/.exec(line) ?? [];
  const text = LEGACY_WORDS.reduce((now, [pattern, words]) => now.replaceAll(pattern, words), rest);
  return { text: text.replaceAll(/\s+/g, ' ').trim(), removal: `${iptablesOf(name)} -D ${chain} ${rest}` };
}
