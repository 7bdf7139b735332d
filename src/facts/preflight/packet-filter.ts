import { CLUSTER_CHAINS } from '../../shell/ledger-shell.ts';
import { fieldsOf } from '../observe/sections.ts';

/** A chain of the packet filter. Its rules are in the syntax of nftables. */
export interface PacketChain {
  /** `ip filter FORWARD`, or `legacy filter FORWARD` for the old iptables. */
  readonly name: string;
  /** For a base chain `input` or `forward`. Empty for a chain that other rules jump to. */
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

/** Succeeds if the kernel has nftables, or if a query cannot load a module. A look must not load modules. */
export const HAS_NFTABLES =
  '{ k=/lib/modules/$(uname -r); [ -d /sys/module/nf_tables ] || [ ! -d "$k" ] || ' +
  'grep -qsF /nf_tables.ko "$k/modules.builtin"; } && command -v nft >/dev/null';

/**
 * Prints the chains for incoming and forwarded packets, as `chain|NAME|HOOK|POLICY` and `packet|NAME|TEXT`.
 * Chains of nftables and of the old iptables exist independently, so it prints both.
 */
export const PACKET_FILTER = `${HAS_NFTABLES} && nft -a -t list ruleset 2>/dev/null | awk '
  $1 == "table" { table = $2 " " $3; isIp = $2 == "ip" || $2 == "inet" }
  $1 == "chain" { name = $2; inChain = isIp && name !~ /${OTHERS}/; \
if (inChain) { line = "chain|" table " " name "||" } next }
  !inChain { next }
  $1 == "type" { match($0, /hook [a-z]+/); hook = substr($0, RSTART + 5, RLENGTH - 5); match($0, /policy [a-z]+/); \
print "chain|" table " " name "|" hook "|" substr($0, RSTART + 7, RLENGTH - 7); line = ""; next }
  $1 == "}" { if (line != "") print line; inChain = 0; next }
  { if (line != "") print line; line = ""; sub(/^[ \\t]+/, ""); \
print "packet|" table " " name "|" $0 }' | head -n ${MOST_LINES}
grep -qsx filter /proc/net/ip_tables_names \
&& command -v iptables-legacy-save >/dev/null && iptables-legacy-save -t filter | awk '
  /^:/ { name = substr($1, 2); if (name !~ /${OTHERS}/) print "chain|legacy filter " name "|" (name == "INPUT" \
|| name == "FORWARD" ? tolower(name) : "") "|" tolower($2) }
  $1 == "-A" && $2 !~ /${OTHERS}/ { print "packet|legacy filter " $2 "|" $0 }' | head -n ${MOST_LINES}`;

/** Chains in the output of `PACKET_FILTER`. */
export function parsePacketFilter(chains: readonly string[], rules: readonly string[]): readonly PacketChain[] {
  return chains.map((line) => {
    const [name = '', hook = '', policy = ''] = fieldsOf(line, 3);
    const own = rules.flatMap((rule) => (rule.startsWith(`${name}|`) ? [rule.slice(name.length + 1)] : []));
    return {
      name,
      hook,
      policy,
      rules: own.map((text) => (name.startsWith('legacy ') ? legacyRule(text) : nftRule(name, text))),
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

function legacyRule(line: string): PacketRule {
  const [, chain = '', rest = ''] = /^-A (\S+) ?(.*)$/.exec(line) ?? [];
  const text = LEGACY_WORDS.reduce((now, [pattern, words]) => now.replaceAll(pattern, words), rest);
  return { text: text.replaceAll(/\s+/g, ' ').trim(), removal: `iptables-legacy -D ${chain} ${rest}` };
}
