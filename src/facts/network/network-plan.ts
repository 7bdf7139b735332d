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

/** A node, and the connections that it must try. */
export interface Dialler<Node extends NetworkNode> {
  readonly node: Node;
  readonly targets: readonly DialTarget[];
}

/**
 * Each node tries to connect to all control planes, and to the next workers by name. Pairs without a new node are left
 * out, because they already work. The result is sorted by name, so neighbours in it share most of their targets.
 */
export function planDials<Node extends NetworkNode>(
  nodes: readonly Node[],
  parts: PortSettings,
): readonly Dialler<Node>[] {
  const sorted = nodes.toSorted((a, b) => compareStrings(a.name, b.name));
  const ringsOf = (some: readonly NetworkNode[]) => [
    ring(
      some.filter(({ role }) => role === 'control-plane'),
      Number.POSITIVE_INFINITY,
    ),
    ring(
      some.filter(({ role }) => role === 'worker'),
      MOST_WORKERS,
    ),
  ];
  const [all, fresh] = [ringsOf(sorted), ringsOf(sorted.filter(({ isFresh }) => isFresh))];
  return sorted.map((node) => {
    const peers = (node.isFresh ? all : fresh).flatMap((after) => after(node.name));
    return { node, targets: dialTargets(node, peers, parts) };
  });
}

/** Gives up to `most` other nodes that follow a name in a circle. Ask for the names in ascending order. */
function ring(sorted: readonly NetworkNode[], most: number): (name: string) => readonly NetworkNode[] {
  let next = 0;
  return (name) => {
    while (next < sorted.length && compareStrings(sorted[next]?.name ?? '', name) <= 0) next += 1;
    const following = [...sorted.slice(next, next + most), ...sorted.slice(0, Math.min(next, most))];
    return following.filter((other) => other.name !== name).slice(0, most);
  };
}

/** On members, nothing listens on the port for sharing. */
function dialTargets(from: NetworkNode, peers: readonly NetworkNode[], parts: PortSettings): readonly DialTarget[] {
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
