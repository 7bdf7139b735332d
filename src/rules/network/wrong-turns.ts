import type { NextHop } from '../../facts/surroundings/next-hops.ts';
import { isWithinRange } from '../../model/ranges.ts';
import type { FreshMachine, PreflightView } from '../preflight/preflight-input.ts';
import { isLinked, overlayOf, type Pair } from './member-paths.ts';

/** A kernel sends the packets for a peer elsewhere, or nowhere. No open port would help. */
export interface WrongTurn {
  /** The node that needs the fix. */
  readonly on: FreshMachine;
  readonly title: string;
  readonly evidence: readonly string[];
  readonly fix: string;
}

const hopOf = ({ node }: FreshMachine, address: string | undefined, { surveys }: PreflightView): NextHop | undefined =>
  surveys?.get(node.name)?.nextHops?.get(address ?? '');

function wrongRoute([from, to]: Pair, address: string, what: string): WrongTurn {
  return {
    on: from,
    title: 'the routes of the node do not lead to another node',
    evidence: [`${from.node.name} sends packets for ${address} of ${to.node.name} ${what}`],
    fix: `on ${from.node.name}, correct the route, the routing rule or the address that ip route get ${address} leads to. ip rule and ip route show table all list them`,
  };
}

const NOT_SENT = {
  none: 'nowhere, because it has no usable route',
  local: 'to itself, because it has that address too',
};

/** A gateway on another link may be the right way to another network. */
function turnToNode(pair: Pair, view: PreflightView): WrongTurn | undefined {
  const [from, { node: peer }] = pair;
  const hop = hopOf(from, peer.address, view);
  if (hop === undefined) return undefined;
  if (hop.kind !== 'link') return wrongRoute(pair, peer.address, NOT_SENT[hop.kind]);
  const own = from.host.addresses.find(({ address }) => address === from.node.address);
  if (own === undefined || own.interface === hop.link) return undefined;
  const isNeighbour = isWithinRange(`${peer.address}/32`, `${own.address}/${own.prefixLength}`);
  return isNeighbour || hop.gateway === undefined
    ? wrongRoute(pair, peer.address, `through ${hop.link}, and its own address is on ${own.interface}`)
    : undefined;
}

/** Only if nothing gets through. The answers need their way too. */
export function turnBetweenNodes([from, to]: Pair, view: PreflightView): WrongTurn | undefined {
  return isLinked([from, to], view) ? undefined : (turnToNode([from, to], view) ?? turnToNode([to, from], view));
}

const FLANNEL = 'flannel.alpha.coreos.com/public-ip';

/** The annotations from which plugins take the address of a node, and how to correct each. The first one wins. */
const PUBLISHED: Readonly<Record<string, (node: string, address: string) => string>> = {
  [`${FLANNEL}-overwrite`]: (node, address) =>
    `run kubectl annotate node ${node} --overwrite ${FLANNEL}-overwrite- ${FLANNEL}=${address}`,
  [FLANNEL]: (node, address) =>
    `run kubectl annotate node ${node} --overwrite ${FLANNEL}=${address}. If flannel changes it back, correct its flag --iface`,
  'projectcalico.org/IPv4Address': (node, address) =>
    `make Calico's address autodetection choose ${address}, and restart calico-node on ${node}`,
};

/** One node is not believed about another, so the peer is blamed only if its own Node has that address. */
function wrongRemote([from, to]: Pair, remote: string, { snapshot: { cluster } }: PreflightView): WrongTurn {
  const [sender, { name, address }] = [from.node.name, to.node];
  const annotations = cluster.state === 'known' ? cluster.value.nodes[name]?.annotations : undefined;
  const source = Object.entries(PUBLISHED).find(([key]) => annotations?.[key]?.split('/')[0] === remote);
  const seen =
    remote === 'none'
      ? `the tunnel of ${sender} has no entry for ${name}`
      : `${sender} sends the packets for pods on ${name} to ${remote}, and ${name} has the address ${address}`;
  if (source === undefined)
    return {
      on: from,
      title: "the node's tunnel does not lead to another node",
      evidence: [seen],
      fix: `delete the pod of the network plugin on ${sender}, so that it writes its entries again`,
    };
  const [key, correction] = source;
  // A second network or a NAT may be intended.
  const mayBeMeant = key !== FLANNEL || to.host.addresses.some((each) => each.address === remote);
  const otherwise = `if pods are meant to use ${remote}, find out why the tunnel's packets do not arrive there. Otherwise, `;
  return {
    on: to,
    title: "other nodes send the packets for the node's pods to another address",
    evidence: [`the annotation ${key} of ${name} has ${remote}`, seen],
    fix: `${mayBeMeant ? otherwise : ''}${correction(name, address)}`,
  };
}

/** For a pair whose overlay loses packets, although the nodes reach each other. */
export function turnInOverlay(pair: Pair, view: PreflightView): WrongTurn | undefined {
  const [own, other] = pair.map((end) => overlayOf(end, view));
  const hop = hopOf(pair[0], other?.address, view);
  if (own === undefined || other === undefined || hop === undefined) return undefined;
  if (hop.kind !== 'link') return wrongRoute(pair, other.address, NOT_SENT[hop.kind]);
  if (hop.link !== own.link) return wrongRoute(pair, other.address, `through ${hop.link} instead of ${own.link}`);
  return hop.remote === undefined || hop.remote === pair[1].node.address
    ? undefined
    : wrongRemote(pair, hop.remote, view);
}

/** Whether the sender's kernel has said where it sends these packets. */
export function isWayKnown([from, to]: Pair, isInOverlay: boolean, view: PreflightView): boolean {
  const hop = hopOf(from, isInOverlay ? overlayOf(to, view)?.address : to.node.address, view);
  return hop !== undefined && (!isInOverlay || hop.kind !== 'link' || hop.remote !== undefined);
}
