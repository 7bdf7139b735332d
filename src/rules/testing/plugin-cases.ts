import type { AgentProduct, PluginTraits } from '../../model/network-agent.ts';
import { known } from '../../plan/fact.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import { healthyClusterFacts } from './healthy-snapshot.ts';
import { readyInput, withMachine } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';

const PLAIN: PluginTraits = { usesEbpf: false, choosesNodes: false };

/** The file has these values for w-1. No test sends a packet. */
export const withWorker = (values: object, input = readyInput): PreflightInput => ({
  ...input,
  nodes: input.nodes.map((node) => (node.name === 'w-1' ? { ...node, ...values } : node)),
});

export const inContainer = (container: string, traits: Partial<PluginTraits>): PreflightInput => ({
  ...withMachine('w-1', ({ platform }) => ({ platform: { ...platform, container } })),
  plugin: { ...PLAIN, ...traits },
});

export const withApiAt = (host: string): PreflightInput => ({
  ...readyInput,
  plugin: { ...PLAIN, api: { key: 'k8sServiceHost', host } },
});

/** The workloads of a cluster whose only one is the user's own CNI plugin. */
export const usersPlugin = (product: AgentProduct) => ({
  [`kube-system/DaemonSet/${product}`]: {
    annotations: {},
    desired: 4,
    ready: 4,
    isRolledOut: true,
    podNodes: [],
    agent: { role: 'plugin', product, image: product, hostPaths: [], ports: [] } as const,
  },
});

export const withPoliciesFor = (product: AgentProduct): PreflightInput => ({
  ...readyInput,
  parts: { ...readyInput.parts, network: { ...readyInput.parts.network, name: 'none' } },
  snapshot: { ...readyInput.snapshot, cluster: known({ ...healthyClusterFacts, workloads: usersPlugin(product) }) },
});

export const pluginCases: readonly PreflightCase[] = [
  ['a public IPv4 address', withWorker({ address: '192.88.99.1' }), 'overlay-public', 'warning', undefined, 'w-1'],
  ['a public IPv6 address', withWorker({ ipv6Address: '3fff::21' }), 'overlay-public', 'warning', undefined, 'w-1'],
  ['eBPF on a lab', inContainer('systemd-nspawn', { usesEbpf: true }), 'plugin-harms-host', 'error', undefined, 'w-1'],
  [
    'eBPF on chosen nodes of a lab',
    inContainer('systemd-nspawn', { usesEbpf: true, choosesNodes: true }),
    'plugin-harms-host',
    'warning',
    undefined,
    'w-1',
  ],
  ['the API at one control plane', withApiAt('10.0.0.12'), 'plugin-needs-one-node', 'error', undefined, 'cp-2'],
  ['the controller next to Calico', withPoliciesFor('calico'), 'policy-of-other-plugin', 'error', undefined, 'calico'],
];
