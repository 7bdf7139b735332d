import { AGENT_CONTAINERS } from '../facts/probes/agent-of.ts';
import type { PodSpecJson } from '../facts/probes/workload-json.ts';
import type { NetworkAgent } from '../model/network-agent.ts';

const CALICO_PATHS = [
  '/etc/cni/net.d',
  '/lib/modules',
  '/opt/cni/bin',
  '/proc',
  '/run/calico',
  '/run/nodeagent',
  '/run/xtables.lock',
  '/sys/fs',
  '/sys/fs/bpf',
  '/var/lib/calico',
  '/var/log/calico/cni',
];

/** Calico with vxlan, as Kubespray installs it. */
export function calicoAgent(version = '3.31.7'): NetworkAgent {
  const image = `quay.io/calico/node:v${version}`;
  return { role: 'plugin', product: 'calico', image, hostPaths: CALICO_PATHS, ports: [], vxlanPort: 4789 };
}

/** The DNS cache, as Kubespray installs it. */
export const DNS_CACHE_AGENT: NetworkAgent = {
  role: 'dns-cache',
  image: 'registry.k8s.io/dns/k8s-dns-node-cache:1.25.0',
  hostPaths: ['/run/xtables.lock'],
  ports: [
    { port: 53, protocol: 'udp' },
    { port: 53, protocol: 'tcp' },
    { port: 9253, protocol: 'tcp' },
  ],
  addresses: ['169.254.25.10'],
};

/** The pod from which `agentOf` reads this agent. */
export function podOfAgent(agent: NetworkAgent): PodSpecJson {
  const volumes = agent.hostPaths.map((path, index) => ({ name: `host-${index}`, hostPath: { path } }));
  const container = {
    name: AGENT_CONTAINERS.find(([product]) => product === agent.product)?.[1] ?? 'agent',
    image: agent.image,
    args: agent.addresses === undefined ? [] : ['-localip', agent.addresses.join(',')],
    env: [
      ...(agent.vxlanPort === undefined ? [] : [{ name: 'FELIX_VXLANPORT', value: String(agent.vxlanPort) }]),
      ...(agent.hasTypha === true ? [{ name: 'FELIX_TYPHAK8SSERVICENAME', value: 'calico-typha' }] : []),
    ],
    ports: agent.ports.map(({ port, protocol }) => ({ containerPort: port, protocol: protocol.toUpperCase() })),
    volumeMounts: volumes.map(({ name }) => ({ name })),
    readinessProbe: { exec: { command: agent.hasBgp === true ? ['-bird-ready'] : [] } },
  };
  return { hostNetwork: true, containers: [container], volumes };
}
