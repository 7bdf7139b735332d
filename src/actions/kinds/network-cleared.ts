import { ledgerKey } from '../../facts/keys.ts';
import { formOf } from '../../facts/ledger/ledger-facts.ts';
import { IP_SETS_SHELL } from '../../shell/ip-sets-shell.ts';
import { IPVS_LINK, IPVS_SERVERS_AWAY, IPVS_SETS_AWAY } from '../../shell/ipvs-shell.ts';
import {
  CLUSTER_CHAINS,
  CLUSTER_LINKS,
  CLUSTER_TABLES,
  STATE_SHELL,
  UNSHARED_TABLES,
} from '../../shell/ledger-shell.ts';
import { command, quote } from '../../shell/quote.ts';
import { LEDGER } from '../../shell/remote-paths.ts';
import { count } from '../../util/count.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { pluginCleanup } from './plugin-leftovers.ts';
import { programText } from '../../shell/shell-file.ts';

/**
 * Removes the cluster's network: its interfaces, its chains in the packet filter, and rules that lead to them.
 * Also removes tables that are now empty and did not exist before.
 */
export interface NetworkClearedAction {
  readonly kind: 'network-cleared';
  readonly links: readonly string[];
  /** All chains that exist now and did not exist before the cluster. */
  readonly chains: readonly string[];
  /** Chains that existed before the cluster. */
  readonly kept?: readonly string[];
  /** `family/name`, as in nft. */
  readonly tables: readonly string[];
}

const REMOVE_CHAINS = programText('actions/kinds/remove-chains.awk');

/**
 * The first pod of a node makes `cni0`, perhaps after the plan.
 * With its old address, no pod would start after the node has joined again.
 */
const REMOVE_LATER_LINKS = `if earlier=$(grep -sF '"what":"links"' ${LEDGER}); then
  for link in /sys/class/net/*; do
    link=\${link##*/}
    case $link in ${CLUSTER_LINKS}) echo "$earlier" | grep -qwF "$link" \
|| ip link delete "$link" 2> /dev/null || : ;; esac
  done
fi`;

const CACHE_ADDRESSES =
  'export KW_CACHE=" $(ip -o address show nodelocaldns 2> /dev/null | ' + `awk '{ printf "%s ", $4 }')"`;

/** `is_empty FAMILY NAME`: the table has no rules, only base chains that accept. Fails if nft cannot list it. */
const IS_EMPTY =
  `is_empty() { listed=$(nft list table "$1" "$2" 2>/dev/null) && ! printf '%s\\n' "$listed" | ` +
  "grep -qvE '^(table |[[:space:]]*(chain .*|type .* policy accept;|\\})?$)'; }";

export const networkClearedKind: Kind<NetworkClearedAction> = {
  words: ({ links, chains }) =>
    `remove the network of the cluster: ${count(links.length, 'interface')}, ${count(chains.length, 'chain')} of the packet filter`,
  effects: { unguarded: 'the node has left, has not joined, or is reset' },
  details: ({ links, chains, tables }) => ({
    command: [
      ...pluginCleanup([...links, ...chains, ...tables]).shown,
      ...(links.includes(IPVS_LINK) ? ['ipvsadm --clear   # all virtual servers, also those of other software'] : []),
      ...links.map((link) => command('ip', 'link', 'delete', link)),
      ...(chains.length === 0 ? [] : [`iptables-restore --noflush   # without ${chains.join(' ')}`]),
      ...tables
        .filter(isOfCluster)
        .map(
          (table) =>
            command('nft', 'delete', 'table', ...table.split('/')) +
            (isUnshared(table) ? '' : '   # if no rule is left in it'),
        ),
    ].join('\n'),
  }),
  probes: () => [{ probe: 'ledger' }],
  progress: (_action, reading) =>
    doneIf(reading.read(ledgerKey), (value) =>
      value.items.every((item) => formOf(item) !== 'names' || item.now === ''),
    ),
  script: ({ links, chains, kept = [], tables }) => ({
    shell: [
      STATE_SHELL,
      IS_EMPTY,
      ...pluginCleanup([...links, ...chains, ...tables]).before,
      ...(links.includes('nodelocaldns') ? [CACHE_ADDRESSES] : []),
      // Before the interface, which tells a repeated reset that they are kube-proxy's.
      ...(links.includes(IPVS_LINK) ? [IPVS_SERVERS_AWAY] : []),
      // If an interface is gone, it was removed together with its other end.
      ...links.map(
        (link) =>
          `if [ -e ${quote(`/sys/class/net/${link}`)} ]; then ` +
          `${command('ip', 'link', 'delete', link)} 2>/dev/null || [ ! -e ${quote(`/sys/class/net/${link}`)} ]; fi`,
      ),
      REMOVE_LATER_LINKS,
      `export KW_CHAINS=${quote(` ${chains.filter((chain) => IS_CHAIN.test(chain)).join(' ')} `)}`,
      `export KW_KEPT=${quote(` ${kept.join(' ')} `)}`,
      'for filter in $(kw_filters); do ' +
        `$filter-save 2>/dev/null | awk ${quote(REMOVE_CHAINS)} | $filter-restore --noflush; done`,
      ...pluginCleanup([...links, ...chains, ...tables]).after,
      ...(links.includes(IPVS_LINK) || chains.includes('KUBE-IPVS-FILTER') ? [IPVS_SETS_AWAY] : []),
      ...(chains.includes(POLICY_CHAIN) ? [IP_SETS_SHELL, command('kw_ip_sets_away', POLICY_SETS)] : []),
      ...tables.filter(isOfCluster).map((table) => {
        const words = command(...table.split('/'));
        return (
          `if command -v nft > /dev/null${isUnshared(table) ? '' : ` && is_empty ${words}`}; then ` +
          `nft delete table ${words} 2>/dev/null || :; fi`
        );
      }),
    ].join('\n'),
  }),
  predict: (_action, view) =>
    withHost(view, ({ ledger }) =>
      ledger === undefined
        ? {}
        : {
            ledger: {
              ...ledger,
              items: ledger.items.map((item) => (formOf(item) === 'names' ? { ...item, now: '' } : item)),
            },
          },
    ),
};

/** This chain exists where network policies are enforced. Their rules use ipsets. */
const POLICY_CHAIN = 'KUBE-ROUTER-FORWARD';
const POLICY_SETS = '(?:inet6:)?KUBE-(?:SRC|DST)-[A-Z0-9]+';

const isUnshared = (table: string): boolean => new RegExp(`^${UNSHARED_TABLES}$`).test(table);

/** Other software has made empty tables with other names. */
const isOfCluster = (table: string): boolean => IS_TABLE.test(table);
const IS_TABLE = new RegExp(`^${CLUSTER_TABLES}$`);
const IS_CHAIN = new RegExp(`^${CLUSTER_CHAINS}$`);
