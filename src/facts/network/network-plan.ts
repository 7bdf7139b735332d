import type { Role } from '../../model/cluster.ts';
import { portsBetween, sharePort, type NodePort, type PortSettings } from '../../model/node-ports.ts';
import { compareStrings } from '../../util/canonical-json.ts';

export interface NetworkNode {
  readonly name: string;
  readonly role: Role;
  readonly address: string;
  /** No deployment has started there yet. */
  readonly isFresh: boolean;
}

/** One connection that a machine must try. */
export interface DialTarget {
  readonly to: string;
  readonly address: string;
  readonly protocol: NodePort['protocol'];
  readonly port: number;
}

/** Number of workers that each node tries. All pairs of a thousand nodes would be a million. */
const MOST_WORKERS = 16;

/**
 * Nodes to which a node tries to connect: all control planes, and the next workers by name. Pairs without a new node
 * are left out, because they already work. On members, nothing listens on the port for sharing.
 */
export function dialTargets(
  from: NetworkNode,
  nodes: readonly NetworkNode[],
  parts: PortSettings,
): readonly DialTarget[] {
  const others = nodes.filter(({ name }) => name !== from.name).sort((a, b) => compareStrings(a.name, b.name));
  const after = others.findIndex(({ name }) => compareStrings(name, from.name) > 0);
  const ring = after < 0 ? others : [...others.slice(after), ...others.slice(0, after)];
  const pairs = ring.filter((other) => from.isFresh || other.isFresh);
  const peers = [
    ...pairs.filter(({ role }) => role === 'control-plane'),
    ...pairs.filter(({ role }) => role === 'worker').slice(0, MOST_WORKERS),
  ];
  const portsOn = ({ role, isFresh }: NetworkNode): readonly NodePort[] => [
    ...portsBetween(from.role, role, parts),
    ...(isFresh ? [sharePort] : []),
  ];
  return peers.flatMap((peer) =>
    portsOn(peer).map(({ protocol, port }) => ({ to: peer.name, address: peer.address, protocol, port })),
  );
}

/** Ports on which a node must listen so that others can try them. */
export function listenPorts({ role }: Pick<NetworkNode, 'role'>, parts: PortSettings): readonly NodePort[] {
  return [...portsBetween('control-plane', role, parts), sharePort];
}
