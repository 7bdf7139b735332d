import { paths } from '../../facts/surroundings/survey.ts';
import { KUBELET_PORT, portsBetween, type NodePort } from '../../model/node-ports.ts';
import { isWithinRange } from '../../model/ranges.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { openingOf, rejectionsOf, rejectionWords, type Rejection } from './packet-verdict.ts';
import type { FreshMachine, PreflightView } from '../preflight/preflight-input.ts';
import type { Complaint } from '../rule.ts';
import type { Subject } from '../subjects.ts';
import {
  ciliumPortsOf,
  isLinked,
  isOverlayCut,
  outcomeOf,
  surveyedPairs,
  tunnelEndOf,
  underlayOf,
  type Pair,
  suspectOf,
} from './member-paths.ts';
import { isWayKnown, turnBetweenNodes, turnInOverlay, type WrongTurn } from './wrong-turns.ts';

/** Without a survey, the rules of each node are read for the packets of this many others. */
const MOST_SENDERS = 8;

interface Closed {
  readonly pair: Pair;
  readonly port: NodePort;
  /** The rules that drop it, each with its node. */
  readonly rules: readonly (Rejection & { readonly on: FreshMachine })[];
}

function rulesAgainst([from, to]: Pair, { protocol, port }: NodePort, view: PreflightView): Closed['rules'] {
  const packet = { protocol, dport: port, saddr: from.node.address, daddr: to.node.address, iifname: '', oifname: '' };
  const linkOf = (machine: FreshMachine): string => underlayOf(machine, view)?.link ?? '';
  const passes = [
    { on: to, hook: 'input', iifname: linkOf(to) },
    { on: from, hook: 'output', oifname: linkOf(from) },
  ] as const;
  return passes.flatMap(({ on, ...pass }) =>
    rejectionsOf(on.preflight.packetChains, { ...packet, ...pass }, true).map((each) => ({ ...each, on })),
  );
}

/** Routes with which a node rejects the other end. The most specific route wins. */
function routesAgainst({ pair }: Closed, machine: FreshMachine): readonly string[] {
  const { routes, refusedRoutes } = machine.preflight;
  const peer = `${pair.find((each) => each !== machine)?.node.address ?? ''}/32`;
  const usable = routes.map(({ range }) => range).filter((range) => isWithinRange(peer, range));
  return refusedRoutes
    .map((range) => (range.includes('/') ? range : `${range}/32`))
    .filter(
      (range) =>
        /^[\d.]+\/\d+$/.test(range) &&
        isWithinRange(peer, range) &&
        usable.every((other) => isWithinRange(range, other)),
    );
}

/** A refusal comes from a firewall only if a program listens there. */
function isTcpClosed({ pair: [from, to], port: { port } }: Closed, view: PreflightView): boolean {
  const { listeners } = to.preflight;
  const listens =
    listeners.state === 'known' &&
    listeners.value.some((each) => each.port === port && !each.address.startsWith('127.'));
  const outcome = outcomeOf(from, paths.tcp(to.node.address, port), view);
  return outcome === 'no' || (outcome === 'refused' && listens);
}

const isTunnel = ({ protocol, owner }: NodePort): boolean => protocol === 'udp' && owner !== 'MetalLB';

/** Nothing answers on the overlay's port, so its own traffic is the test. Without such traffic, only a rule counts. */
function isUdpClosed({ pair, rules, port }: Closed, view: PreflightView): boolean {
  const [from, to] = pair;
  if (!isTunnel(port) || pair.some((end) => tunnelEndOf(end, view) === undefined)) return rules.length > 0;
  const ofCilium = ciliumPortsOf(view);
  // Its preset lists the port of vxlan also if the user's values choose another tunnel.
  if (ofCilium.length > 0 && (rules.length > 0 || !ofCilium.includes(port.port))) return rules.length > 0;
  const hasArrived = outcomeOf(to, paths.heard(tunnelEndOf(from, view)?.address ?? ''), view) === 'yes';
  if (hasArrived || !isOverlayCut(pair, view)) return false;
  return rules.length > 0 || (isLinked(pair, view) && isOverlaySetUp(pair, view) && isOverlaySetUp([to, from], view));
}

/** Whether nothing on this node but the port can keep the other one's pings away. */
function isOverlaySetUp([machine, peer]: Pair, view: PreflightView): boolean {
  const [own, other] = [tunnelEndOf(machine, view), tunnelEndOf(peer, view)];
  if (own === undefined || other === undefined || machine.host.fileHealth?.isYoung === true) return false;
  const { routes, packetChains, whyChainsUnread } = machine.preflight;
  const packet = {
    hook: 'input',
    iifname: own.link,
    oifname: '',
    saddr: other.address,
    daddr: own.address,
    dport: KUBELET_PORT,
  } as const;
  return (
    whyChainsUnread === undefined &&
    routes.some((route) => route.interface === own.link && isWithinRange(`${other.address}/32`, route.range)) &&
    rejectionsOf(packetChains, packet, true).length === 0
  );
}

/** The ports between members that a full survey has found closed. Before it, those that a rule closes. */
export function closedOnMembers(view: PreflightView): readonly Complaint[] {
  const tried = surveyedPairs(view).filter((pair) =>
    pair.every(({ node }) => view.surveys?.get(node.name)?.surroundings),
  );
  const senders = view.fresh.slice(0, MOST_SENDERS);
  const read = view.fresh.flatMap((to) => senders.filter((from) => from !== to).map((from): Pair => [from, to]));
  const closed = (tried.length > 0 ? tried : read)
    .flatMap((pair) =>
      portsBetween(pair[0].node.role, pair[1].node.role, view.parts).map((port) => ({
        pair,
        port,
        rules: rulesAgainst(pair, port, view),
      })),
    )
    .filter((each) => {
      if (tried.length === 0) return each.rules.length > 0;
      return (each.port.protocol === 'tcp' ? isTcpClosed : isUdpClosed)(each, view);
    });
  const turns = closed.map((each) => wrongTurnOf(each, view));
  const sentRight = closed.filter((_, index) => turns[index] === undefined);
  return [...ofWrongTurns(closed, turns), ...ofPorts(sentRight, view)];
}

/** A rule or a route that rejects the packets must go in any case, so it comes first. */
function wrongTurnOf(closed: Closed, view: PreflightView): WrongTurn | undefined {
  const { pair, port, rules } = closed;
  if (rules.length > 0 || pair.some((end) => routesAgainst(closed, end).length > 0)) return undefined;
  return isTunnel(port) ? turnInOverlay(pair, view) : turnBetweenNodes(pair, view);
}

/** One complaint for each node and title. `turns` has an entry for each of `closed`. */
function ofWrongTurns(closed: readonly Closed[], turns: readonly (WrongTurn | undefined)[]): readonly Complaint[] {
  const complaints = new Map<string, Complaint>();
  for (const [index, each] of closed.entries()) {
    const turn = turns[index];
    if (turn === undefined) continue;
    const { on, title, fix, evidence } = turn;
    const key = `${on.node.name} ${title}`;
    const before = complaints.get(key);
    complaints.set(key, {
      node: on.node.name,
      title,
      fix,
      isProven: true,
      evidence: [...new Set([...(before?.evidence ?? []), ...evidence])],
      peers: [...(before?.peers ?? []), ...each.pair.map(({ node }) => node.name)],
      breaks: [...(before?.breaks ?? []), ...subjectsOf(each)],
    });
  }
  return [...complaints.values()];
}

function ofPorts(closed: readonly Closed[], view: PreflightView): readonly Complaint[] {
  const pairs = closed.map(({ pair }) => pair);
  const blamed = closed.map(
    (each) =>
      each.rules[0]?.on ?? each.pair.find((end) => routesAgainst(each, end).length > 0) ?? suspectOf(each.pair, pairs),
  );
  return [...new Set(blamed)].map((machine) => {
    const own = closed.filter((_, index) => blamed[index] === machine);
    const complaint = complaintOf(machine, own);
    if (complaint.isProven === true || own.some((each) => isRefused(each, view))) return complaint;
    return { ...complaint, ...(damagedPackets(own, view) ?? unknownCause(own, view)) };
  });
}

function subjectsOf({ pair: [from], port }: Closed): readonly Subject[] {
  if (port.on === 'control-plane') return ['network'];
  if (port.port === KUBELET_PORT) return from.node.role === 'control-plane' ? ['kubelet', 'add-ons'] : [];
  return isTunnel(port) || port.owner.includes('Calico') ? ['pod network'] : [];
}

const isRefused = ({ pair: [from, to], port }: Closed, view: PreflightView): boolean =>
  port.protocol === 'tcp' && outcomeOf(from, paths.tcp(to.node.address, port.port), view) === 'refused';

/** Silence alone is no evidence of a firewall. */
function unknownCause(closed: readonly Closed[], view: PreflightView): Pick<Complaint, 'title' | 'fix'> {
  const ports = [...new Set(closed.map(({ port }) => `port ${port.port}`))].join(' or ');
  const ofCilium = ciliumPortsOf(view).filter((tunnel) => closed.some(({ port }) => port.port === tunnel));
  if (ofCilium.length > 0)
    return {
      title: "the nodes reach each other, but not through Cilium's tunnel",
      fix: `kubewright found no rule on the nodes that drops these packets. Allow UDP ${ofCilium.join(' and ')} between the nodes in your provider's firewall. If that does not help, run tcpdump -ni any ${ports} on both nodes while kubewright verify runs`,
    };
  const checked = closed.every(({ pair, port }) => isWayKnown(pair, isTunnel(port), view))
    ? 'kubewright found no wrong route, and no rule that drops them'
    : 'kubewright could not ask the kernel where it sends them';
  return {
    title: 'packets between the node and others are lost, and the cause is unknown',
    fix: `${checked}. Run tcpdump -ni any ${ports} on both nodes while kubewright verify runs. If the packets leave one node and do not reach the other, check the network between them, and its filters`,
  };
}

/** The port is open, but the receiver's counter shows that its kernel drops the packets. */
function damagedPackets(closed: readonly Closed[], view: PreflightView): Pick<Complaint, 'title' | 'fix'> | undefined {
  const isDamaged = ({ pair: [, to], port, rules }: Closed): boolean =>
    isTunnel(port) && rules.length === 0 && outcomeOf(to, paths.damagedUdp, view) === 'yes';
  if (!closed.every(isDamaged)) return undefined;
  const senders = nameRanges([...new Set(closed.map(({ pair: [from] }) => from.node.name))]);
  return {
    title: 'packets of the pod network arrive with wrong UDP checksums',
    fix: `on ${senders}, turn off the checksum offload: ethtool -K LINK tx-checksum-ip-generic off, for the overlay's link and the network card`,
  };
}

function complaintOf(machine: FreshMachine, closed: readonly Closed[]): Complaint {
  const { node, preflight } = machine;
  const routes = [...new Set(closed.flatMap((each) => routesAgainst(each, machine)))];
  const namesAt = (end: 0 | 1, some: readonly Closed[]): readonly string[] => [
    ...new Set(some.map(({ pair }) => pair[end].node.name)),
  ];
  const ports = [...new Set(closed.map(({ port }) => port))];
  const lines = ports.flatMap((port) =>
    ([1, 0] as const).flatMap((end) => {
      const some = closed.filter((each) => each.port === port && each.pair[end].node === node);
      const [senders, receivers] = [
        nameRanges(namesAt(0, some)).replaceAll(' to ', ' through '),
        nameRanges(namesAt(1, some)),
      ];
      return some.length === 0
        ? []
        : `${port.protocol.toUpperCase()} ${port.port} from ${senders} does not reach ${receivers}`;
    }),
  );
  const rules = closed.flatMap((each) => each.rules.filter(({ on }) => on.node === node));
  const services = preflight.firewalls.filter((name) => name.endsWith('.service')).map((name) => `${name} is active`);
  const admitted = closed.map(({ pair: [from], port }) => ({ saddr: from.node.address, port }));
  return {
    node: node.name,
    title: 'ports between the node and others are closed',
    evidence: [
      ...new Set(rules.map(rejectionWords)),
      ...routes.map((range) => `a route rejects ${range}`),
      ...services,
      ...lines,
    ],
    isProven: rules.length + routes.length > 0,
    ...(routes.length > 0 && { fix: `on ${node.name}, delete that route. ip route show table all lists it` }),
    ...(rules.length > 0 && services.length === 0 && { fix: `on ${node.name}, run ${openingOf(rules, admitted)}` }),
    peers: [...namesAt(0, closed), ...namesAt(1, closed)],
    breaks: closed.flatMap(subjectsOf),
  };
}
