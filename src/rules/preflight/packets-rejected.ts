import type { PacketChain } from '../../facts/preflight/packet-filter.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import { addressText, parseRange } from '../../model/ranges.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';
import { rejectionsOf, type Packet } from './evidence/packet-verdict.ts';

const KUBELET_PORT = 10_250;
/** Any port that rules are unlikely to mention. */
const POD_PORT = 18_080;
/** Chains of firewalls that have their own program. Another rule reports them, with the commands of that program. */
const MANAGED = /firewalld|\bufw/;

export const packetsRejected = defineMachineRule({
  code: 'packets-rejected',
  severity: 'error',
  grades: 'with your own network plugin it is a warning: the plugin may accept its packets earlier',
  title: 'the packet filter rejects the packets of pods',
  why: 'pods cannot reach other nodes and the API, and the cluster still looks healthy',
  fix: 'remove the rules, also from the file that loads them at boot',
  judgeMachine: ({ node, preflight: { packetChains, firewalls } }, { wide: { network }, parts }) => {
    const isManaged = ({ name }: PacketChain): boolean =>
      firewalls.some((what) => what.endsWith('.service')) && MANAGED.test(name);
    const chains = packetChains.filter((chain) => !isManaged(chain));
    const found = packetsOf(node, network.podCIDR).flatMap(([what, packet]) =>
      rejectionsOf(chains, packet).map((rejection) => ({ ...rejection, what })),
    );
    const evidence = found.map(({ what, chain, rule }) => `${what}: chain ${chain} has the rule "${rule.text}"`);
    return complainOf(evidence, {
      ...(parts.network.owner === 'user' && { severity: 'warning' as const }),
      fix:
        `${[...new Set(found.map(({ rule }) => rule.removal))].join('; ')}. Remove it from the file ` +
        'that loads it at boot, too: /etc/nftables.conf, /etc/iptables/rules.v4 or /etc/sysconfig/iptables',
    });
  },
});

/**
 * Packets that every cluster needs and that the port test between the nodes does not cover: from pod to pod through
 * this node, and from a pod to this node.
 */
function packetsOf(
  { role, address }: ExpectedNode,
  podCIDR: string,
): readonly (readonly [what: string, packet: Packet])[] {
  const range = parseRange(podCIDR);
  if (range === undefined) return [];
  const own = addressText(range.first + 2);
  return [
    [
      'from pod to pod',
      {
        hook: 'forward',
        iifname: 'cni0',
        oifname: 'flannel.1',
        saddr: own,
        daddr: addressText(range.last - 1),
        dport: POD_PORT,
      },
    ],
    [
      'from a pod to its node',
      {
        hook: 'input',
        iifname: 'cni0',
        oifname: '',
        saddr: own,
        daddr: address,
        dport: role === 'control-plane' ? API_SERVER_PORT : KUBELET_PORT,
      },
    ],
  ];
}
