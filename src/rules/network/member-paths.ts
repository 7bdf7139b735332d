import { networkAgentsOf } from '../../facts/network-agents.ts';
import { paths, type Path } from '../../facts/surroundings/survey.ts';
import { mainPluginOf } from '../../model/network-agent.ts';
import { KUBELET_PORT, portsBetween } from '../../model/node-ports.ts';
import { addressInRange, isIPv4Address, isWithinRange } from '../../model/ranges.ts';
import type { FreshMachine, PreflightView } from '../preflight/preflight-input.ts';
import type { Subject, Symptom } from '../subjects.ts';
import { serversOfCorefile } from '../dns/forward.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';

const OVERLAYS = ['flannel.1', 'vxlan.calico'];
/** The loopback of a lab or a virtual link may allow more than any packet has. */
const MOST_BYTES = 9000;

/** One end of the paths between two members. */
export interface End {
  readonly address: string;
  readonly link: string;
  readonly mtu: number;
}

function endAt(
  { host, preflight }: FreshMachine,
  isWanted: (address: string, link: string) => boolean,
): End | undefined {
  const own = host.addresses.find((each) => isWanted(each.address, each.interface));
  const mtu = preflight.links.find(({ name }) => name === own?.interface)?.mtu;
  return own && mtu !== undefined
    ? { address: own.address, link: own.interface, mtu: Math.min(mtu, MOST_BYTES) }
    : undefined;
}

/** A node chooses what it reports, so others send only to its addresses in the pods' CIDR. */
const isOfPods = (address: string, { wide }: PreflightView): boolean =>
  isIPv4Address(address) && isWithinRange(`${address}/32`, wide.network.podCIDR);

export const overlayOf = (machine: FreshMachine, view: PreflightView): End | undefined =>
  endAt(machine, (address, link) => OVERLAYS.includes(link) && isOfPods(address, view));

/** The UDP ports of Cilium's tunnels. Empty while an agent is not ready, because that loses packets too. */
export function ciliumPortsOf({ snapshot: { cluster } }: PreflightView): readonly number[] {
  if (cluster.state !== 'known') return [];
  const tunnels = cluster.value.plugin?.ciliumTunnels ?? [];
  // WireGuard alone does not carry the packets between the nodes' own addresses.
  if (tunnels.every(({ kind }) => kind === 'wireguard')) return [];
  const main = mainPluginOf(networkAgentsOf(cluster.value));
  const isWell = main?.product === 'cilium' && cluster.value.workloads[main.workload]?.isRolledOut === true;
  return isWell ? tunnels.flatMap((tunnel) => (tunnel.kind === 'ipip' ? [] : tunnel.port)) : [];
}

/**
 * Also Cilium's end, which its peers reach through the tunnel (its pkg/node/manager). Its host firewall may drop these
 * packets, and its link does not have the MTU of the tunnel. So they only explain what the probe pods have found.
 */
export const tunnelEndOf = (machine: FreshMachine, view: PreflightView): End | undefined =>
  ciliumPortsOf(view).length === 0
    ? overlayOf(machine, view)
    : endAt(machine, (address, link) => link === 'cilium_host' && isOfPods(address, view));

export function underlayOf(machine: FreshMachine, { wide }: PreflightView): End | undefined {
  const end = endAt(machine, (address) => address === machine.node.address);
  return end && { ...end, mtu: Math.min(end.mtu, wide.network.mtu ?? end.mtu) };
}

/** Only the API says whether the node has such a pod. */
export function dnsPodsOn({ node, preflight }: FreshMachine, view: PreflightView): readonly string[] {
  const { cluster } = view.snapshot;
  const workload = cluster.state === 'known' ? cluster.value.workloads[KUBEADM_ADDONS.coredns.workload] : undefined;
  const pods = workload?.podNodes.includes(node.name) === true ? preflight.member?.dnsPods : undefined;
  return pods?.map(({ address }) => address).filter((address) => isOfPods(address, view)) ?? [];
}

export const dnsPath = (address: string, { wide }: PreflightView): Path =>
  paths.dns(address, wide.network.dnsDomain ?? 'cluster.local');

const servicePath = ({ wide }: PreflightView): Path => paths.tcp(addressInRange(wide.network.serviceCIDR, 1), 443);

const pingsOf = (own: End | undefined, other: End | undefined): readonly Path[] =>
  own && other ? [paths.ping(other.address), paths.ping(other.address, own.mtu)] : [];

/**
 * What a member tries. A full survey adds the layers below the pod network.
 * Only that one makes connections, because components log each that ends early.
 */
export function pathsFrom(machine: FreshMachine, view: PreflightView, isFull: boolean): readonly Path[] {
  const peers = view.fresh.filter((each) => each !== machine);
  const relays = dnsPodsOn(machine, view).map(paths.relay);
  const servers = machine.preflight.nameservers.filter((each) => isIPv4Address(each) && !each.startsWith('127.'));
  const ofPods = [
    ...peers.flatMap((peer) => pingsOf(overlayOf(machine, view), overlayOf(peer, view))),
    ...view.fresh.flatMap((each) => dnsPodsOn(each, view)).map((address) => dnsPath(address, view)),
    ...(relays.length === 0 ? [] : [...servers.slice(0, 3).map(paths.upstream), ...relays]),
  ];
  const below = (peer: FreshMachine): readonly Path[] => [
    ...pingsOf(underlayOf(machine, view), underlayOf(peer, view)),
    ...[tunnelEndOf(peer, view) ?? []]
      .flat()
      .flatMap(({ address }) => [paths.ping(address), paths.tcp(address, KUBELET_PORT)]),
    ...portsBetween(machine.node.role, peer.node.role, view.parts).flatMap(({ protocol, port }) =>
      protocol === 'tcp' ? paths.tcp(peer.node.address, port) : [],
    ),
  ];
  const named = relays.length === 0 ? [] : serversOfCorefile(view);
  const ofCorefile = named.flatMap((server) => [paths.upstream(server), paths.alive(server)]);
  return isFull ? [...new Set([...ofPods, ...ofCorefile, ...peers.flatMap(below), servicePath(view)])] : ofPods;
}

/** Undefined if the node has not tried it. */
export const outcomeOf = (
  { node }: FreshMachine,
  path: Path | undefined,
  { surveys }: PreflightView,
): string | undefined => path && surveys?.get(node.name)?.outcomes.get(path);

export type Pair = readonly [from: FreshMachine, to: FreshMachine];

export function surveyedPairs({ fresh, surveys }: PreflightView): readonly Pair[] {
  const surveyed = fresh.filter(({ node }) => surveys?.has(node.name));
  return surveyed.flatMap((from) => surveyed.flatMap((to): readonly Pair[] => (to === from ? [] : [[from, to]])));
}

/** The results of the small and the full ping on one layer. */
function pingsBetween([from, to]: Pair, endOf: typeof overlayOf, view: PreflightView): readonly (string | undefined)[] {
  return pingsOf(endOf(from, view), endOf(to, view)).map((path) => outcomeOf(from, path, view));
}

/** A firewall may drop all pings, so a connection must fail too, if one was tried. */
export function isOverlayCut(pair: Pair, view: PreflightView): boolean {
  const connection = outcomeOf(pair[0], paths.tcp(tunnelEndOf(pair[1], view)?.address ?? '', KUBELET_PORT), view);
  return pingsBetween(pair, tunnelEndOf, view)[0] === 'no' && (connection ?? 'no') === 'no';
}

/** Whether anything gets through between the nodes' own addresses. */
export const isLinked = (pair: Pair, view: PreflightView): boolean =>
  pingsBetween(pair, underlayOf, view)[0] === 'yes' ||
  outcomeOf(pair[0], paths.tcp(pair[1].node.address, KUBELET_PORT), view) === 'yes';

/** The end that has failed with more others. One node is not believed about another, so a tie is the sender's. */
export function suspectOf([from, to]: Pair, failed: readonly Pair[]): FreshMachine {
  const weightOf = (machine: FreshMachine): number =>
    new Set(failed.filter((pair) => pair.includes(machine)).flat()).size;
  return weightOf(to) > weightOf(from) ? to : from;
}

/** Full packets that vanish, on the lowest layer that passes only small ones. */
export function lostBetweenMembers(view: PreflightView): readonly { readonly to: string; readonly words: string }[] {
  const lost = surveyedPairs(view).flatMap((pair) => {
    const [from, to] = pair;
    const endOf = [underlayOf, overlayOf].find((each) => pingsBetween(pair, each, view).join() === 'yes,no');
    if (endOf === undefined) return [];
    const { mtu, link } = endOf(from, view) ?? {};
    const words = `a packet of ${mtu} bytes from ${from.node.name} to ${to.node.name} through ${link} got no answer, a small one did`;
    return [{ pair, words }];
  });
  const pairs = lost.map(({ pair }) => pair);
  return lost.map(({ pair, words }) => ({ to: suspectOf(pair, pairs).node.name, words }));
}

/** What the paths show to be broken. */
export function symptomsOfPaths(view: PreflightView): readonly Symptom[] {
  const on = (subject: Subject, machines: readonly FreshMachine[]): readonly Symptom[] =>
    machines.map(({ node }) => ({ subject, node: node.name }));
  const answer = (from: FreshMachine, pod: string): string | undefined => outcomeOf(from, dnsPath(pod, view), view);
  const onEnds = (has: (pair: Pair) => boolean): readonly Symptom[] =>
    on('pod network', [...new Set(surveyedPairs(view).filter(has).flat())]);
  const isBroken = (pair: Pair): boolean =>
    overlayOf(pair[0], view) !== undefined &&
    (isOverlayCut(pair, view) || pingsBetween(pair, overlayOf, view).join() === 'yes,no');
  // A NetworkPolicy that admits only pods does this too.
  const isPodCutOff = (pair: Pair): boolean =>
    dnsPodsOn(pair[1], view).some((pod) => answer(pair[1], pod) === 'yes' && answer(pair[0], pod) === 'no');
  const lacksServices = (machine: FreshMachine): boolean =>
    (outcomeOf(machine, servicePath(view), view) ?? 'yes') !== 'yes';
  const lacksDns = (machine: FreshMachine): boolean =>
    dnsPodsOn(machine, view).some((pod) => answer(machine, pod) === 'no');
  return [
    ...onEnds(isBroken),
    ...onEnds(isPodCutOff).map((symptom) => ({ ...symptom, isDoubtful: true }) as const),
    ...on('services', view.fresh.filter(lacksServices)),
    ...on('dns', view.fresh.filter(lacksDns)),
  ];
}
