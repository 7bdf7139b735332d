import type { PacketChain } from '../../facts/preflight/packet-filter.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import { KUBELET_PORT } from '../../model/node-ports.ts';
import { isPublicAddress } from '../../model/public-address.ts';
import { addressText, parseRange } from '../../model/ranges.ts';
import { complainOf } from '../rule.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import { rejectionsOf, type Packet, type Rejection, openingOf, rejectionWords } from './packet-verdict.ts';
import { defineMachineRule } from '../preflight/preflight-rule.ts';
import { from } from '../subjects.ts';

/** Any port that rules are unlikely to mention. */
const POD_PORT = 18_080;
/** Chains of firewalls that have their own program. Another rule reports them, with the commands of that program. */
const MANAGED = /firewalld|\bufw/;

export const packetsRejected = defineMachineRule({
  code: 'packets-rejected',
  onMembers: { breaks: from('pod network'), isCheap: true },
  severity: 'error',
  grades: 'with your own network plugin it is a warning: the plugin may accept its packets earlier',
  title: 'the packet filter rejects the packets of pods',
  why: 'pods cannot reach other nodes and the API, and the cluster still looks healthy',
  fix: 'remove the rules, also from the file that loads them at boot',
  judgeMachine: ({ node, preflight }, { wide: { network }, parts }) => {
    const { packetChains, whyChainsUnread, firewalls, member } = preflight;
    const isManaged = ({ name }: PacketChain): boolean =>
      firewalls.some((what) => what.endsWith('.service')) && MANAGED.test(name);
    const chains = packetChains.filter((chain) => member !== undefined || !isManaged(chain));
    const known: Partial<Packet> = {
      ...(member !== undefined && { protocol: 'tcp' }),
      ...(member !== undefined && parts.network.name !== 'flannel' && { iifname: undefined, oifname: undefined }),
    };
    const found = packetsOf(node, network.podCIDR).flatMap(([what, packet]) =>
      rejectionsOf(chains, { ...packet, ...known }, member !== undefined).map((rejection) => ({ ...rejection, what })),
    );
    const trusting = member === undefined ? undefined : trustOf(found, firewalls, network.podCIDR);
    const evidence = found.map((each) => `${each.what}: ${rejectionWords(each)}`);
    if (evidence.length === 0 && whyChainsUnread !== undefined)
      return [{ what: 'the packet filter', why: whyChainsUnread }];
    return complainOf(evidence, {
      ...(parts.network.owner === 'user' && { severity: 'warning' as const }),
      fix: trusting ?? openingOf(found, [{ saddr: network.podCIDR }, { daddr: network.podCIDR }]),
    });
  },
});

/** firewalld and ufw would undo a change of their chains. */
function trustOf(found: readonly Rejection[], firewalls: readonly string[], podCIDR: string): string | undefined {
  const [own, areAll] = [
    'set spec.machines.firewall: open, or run',
    (chains: RegExp) => found.every(({ chain }) => chains.test(chain)),
  ];
  if (firewalls.includes('firewalld.service') && areAll(/firewalld/))
    return `${own} firewall-cmd --permanent --zone=trusted --add-source=${podCIDR}; firewall-cmd --reload`;
  if (firewalls.includes('ufw.service') && areAll(/ filter (INPUT|FORWARD|ufw\S+)$/))
    return `${own} ufw allow from ${podCIDR}; ufw route allow from ${podCIDR}`;
  return undefined;
}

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

/**
 * Docker lets this chain drop by default, until the next restart. flannel accepts the packets of
 * pods in the same chain.
 */
const DOCKERS = 'chain FORWARD of nftables table ip filter';
/** ufw lets these chains drop by default. */
const UFWS = /^chain (INPUT|FORWARD) of (iptables|nftables table ip6? filter)$/;

const TURN_OFF: Readonly<Record<string, string>> = {
  'firewalld.service': 'systemctl disable --now firewalld',
  'ufw.service': 'ufw disable',
};
const isService = (what: string): boolean => Object.hasOwn(TURN_OFF, what);

export const firewallActive = defineMachineRule({
  code: 'firewall-active',
  onMembers: { breaks: [] },
  severity: 'warning',
  title: 'a firewall drops unknown packets',
  why: 'it may drop connections between nodes and the forwarded packets of pods, now or when it loads its rules again. kubewright reports the ports that it tested separately',
  fix: 'for ufw and firewalld, set spec.machines.firewall: open. For other firewalls, open the ports of the cluster, allow forwarding for the pod and service CIDRs, and continue with --allow',
  judgeMachine: ({ preflight: { firewalls } }, { wide, parts }) => {
    const isExplained = (what: string): boolean =>
      (what === DOCKERS && parts.network.owner === 'kubewright') ||
      (firewalls.includes('ufw.service') && UFWS.test(what));
    const told = firewalls.filter(
      (what) => !isExplained(what) && !(isService(what) && wide.machines?.firewall !== undefined),
    );
    const evidence = told.map((what) => `${what}${isService(what) ? ' is active' : ' drops by default'}`);
    const fix = `set spec.machines.firewall: open, so that kubewright adds the rules. Or add them yourself and continue with --allow, or run ${told.map((what) => TURN_OFF[what]).join(' and ')}`;
    return complainOf(evidence, told.every(isService) ? { fix } : {});
  },
});

export const publicAddressOpen = defineMachineRule({
  code: 'public-address-open',
  severity: 'notice',
  title: 'the machine has a public address and no firewall',
  why: 'the kubelet, the API server and node ports listen on all addresses. So does vxlan, except that of flannel with the default closed-pod-network. Everyone who reaches its port can send packets to pods',
  fix: "limit that address to SSH and your own services in your provider's firewall, which kubewright cannot see. Or enable ufw or firewalld, and set spec.machines.firewall: open",
  judgeMachine: ({ host: { addresses }, preflight: { firewalls } }) => {
    // Docker drops forwarded packets, which protects no port of the machine.
    if (firewalls.some((what) => !/^chain forward /i.test(what))) return [];
    return addresses
      .filter(({ address }) => isPublicAddress(address))
      .map((each) => `${each.interface} has ${each.address}`);
  },
});
