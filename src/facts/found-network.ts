import { mainPluginOf, type FoundAgent, type FoundNetwork, type Tunnel } from '../model/network-agent.ts';
import type { NodeFact } from './cluster-facts.ts';
import { networkAgentsOf } from './network-agents.ts';
import type { PluginState } from './probes/plugin-state.ts';
import type { Snapshot } from './snapshot.ts';

const CALICO_PORTS = { vxlan: 4789, wireguard: 51_820 } as const;
const FLANNEL_BACKENDS: readonly Tunnel[] = [
  { kind: 'vxlan', port: 8472 },
  { kind: 'wireguard', port: 51_820 },
  { kind: 'ipip' },
];

/** Undefined if the cluster was not seen. */
export function foundNetworkOf(cluster: Snapshot['cluster']): FoundNetwork | undefined {
  if (cluster.state !== 'known') return undefined;
  const agents = networkAgentsOf(cluster.value);
  return { agents, tunnels: tunnelsOf(agents, Object.values(cluster.value.nodes), cluster.value.plugin) };
}

/**
 * Calico and flannel note their tunnels in the Node objects. Those of workers do not count, because a kubelet can
 * write them too, and they open ports on all nodes.
 */
export function tunnelsOf(
  agents: readonly FoundAgent[],
  nodes: readonly Pick<NodeFact, 'isControlPlane' | 'annotations'>[],
  { ciliumTunnels = [], felixPorts }: PluginState = {},
): readonly Tunnel[] {
  const { product, vxlanPort } = mainPluginOf(agents) ?? {};
  if (product === undefined) return [];
  if (product === 'cilium') return ciliumTunnels;
  const noted = (key: string): readonly string[] =>
    nodes.flatMap(({ isControlPlane, annotations }) => (isControlPlane ? (annotations[key] ?? []) : []));
  const has = (name: string): boolean => noted(`projectcalico.org/${name}`).length > 0;
  const ports = { ...CALICO_PORTS, ...felixPorts };
  const tunnels = FLANNEL_BACKENDS.filter(({ kind }) => noted('flannel.alpha.coreos.com/backend-type').includes(kind));
  if (vxlanPort !== undefined || has('IPv4VXLANTunnelAddr'))
    tunnels.push({ kind: 'vxlan', port: vxlanPort ?? ports.vxlan });
  if (has('WireguardPublicKey')) tunnels.push({ kind: 'wireguard', port: ports.wireguard });
  if (has('IPv4IPIPTunnelAddr')) tunnels.push({ kind: 'ipip' });
  return tunnels;
}
