import { mainPluginOf, type FoundAgent, type FoundNetwork, type Tunnel } from '../../model/network-agent.ts';
import type { NodePort } from '../../model/node-ports.ts';
import type { NetworkPlugin, Part } from '../part.ts';
import { betweenNodes } from './chart-plugins.ts';

const DNS_PORT = 53;

/**
 * A part for each plugin and DNS cache in the cluster. kubewright's flannel has none, because its own part is complete.
 * A preset has one, because the user's values may ask for BGP or another tunnel.
 */
export function foundParts({ agents, tunnels }: FoundNetwork, own: NetworkPlugin): readonly Part[] {
  const main = mainPluginOf(agents);
  const described = own.isEntry === true ? [] : (own.workloads ?? []).map(({ name }) => name);
  return agents
    .filter(({ workload }) => !described.includes(workload))
    .map((agent) => partOf(agent, agent === main ? tunnels : []));
}

function partOf(agent: FoundAgent, tunnels: readonly Tunnel[]): Part {
  const { workload, role, ports, hostPaths } = agent;
  const isCache = role === 'dns-cache';
  // A cache listens for DNS only on its own address, so the machine's resolver may have that port too.
  const declared = ports.filter(({ port }) => !isCache || port !== DNS_PORT);
  const ofTunnels = tunnels.flatMap((tunnel) =>
    tunnel.kind === 'ipip' ? [] : [betweenNodes(tunnel.port, 'udp', `${tunnel.kind} of ${workload}`)],
  );
  return {
    name: workload,
    owner: 'user',
    workloads: [{ name: workload, check: 'runs', isOfNetwork: true }],
    ports: [
      ...declared.map((port): NodePort => ({ ...port, owner: workload, on: 'all', from: 'itself' })),
      // The port of flannel is only its default, so it must not stop a join.
      ...(agent.product === 'flannel' ? [] : ofTunnels),
    ],
    openings: [
      ...[...ofTunnels, ...peerPorts(agent)].map((port) => ({ for: 'port', port }) as const),
      ...(tunnels.some(({ kind }) => kind === 'ipip') ? [{ for: 'ipip' } as const] : []),
      ...(isCache ? [{ for: 'dns-cache' } as const] : []),
    ],
    kernelFeatures: tunnels.some(({ kind }) => kind === 'vxlan') ? { vxlan: 'the network between nodes' } : {},
    hostPaths,
  };
}

/** Not every pair of nodes needs these. With route reflectors, for example, most nodes speak no BGP to each other. */
function peerPorts({ product, hasBgp, hasTypha }: FoundAgent): readonly NodePort[] {
  return [
    ...(hasBgp === true ? [betweenNodes(179, 'tcp', 'BGP of Calico')] : []),
    ...(hasTypha === true ? [betweenNodes(5473, 'tcp', "Calico's Typha")] : []),
    ...(product === 'cilium'
      ? [betweenNodes(4240, 'tcp', "Cilium's checks between nodes"), betweenNodes(4244, 'tcp', 'Hubble')]
      : []),
  ];
}

/** `plugin: none`. The user installs a plugin after `apply`, so nodes do not become Ready during the run. */
export const usersPlugin: NetworkPlugin = {
  name: 'none',
  owner: 'user',
  title: 'your network plugin',
  documents: () => [],
  lacksPolicies: false,
  repair: () => 'install your network plugin, or read the log of its pod on the node',
};
