import { bareHost } from '../../facts/bare-host.ts';
import { flags136 } from '../../catalogue/flags-1.36.ts';
import type { PreflightFacts } from '../../facts/preflight/preflight-facts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { NetworkFacts, PortTry } from '../../facts/network/network-facts.ts';
import type { Observed } from '../../facts/observed.ts';
import { preflightWith } from '../../facts/testing/recorded-preflight.ts';
import { plainLists } from '../../parts/testing/plain-parts.ts';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import { preflightProbes } from '../preflight/preflight-rules.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';

const GIBIBYTE = 2 ** 30;
const ASKED_MS = 1_795_613_769_000;
const ANSWERED_MS = ASKED_MS + 900;

export const preflightNodes: readonly ExpectedNode[] = [
  { name: 'cp-1', role: 'control-plane', address: '10.0.0.11' },
  { name: 'cp-2', role: 'control-plane', address: '10.0.0.12' },
  { name: 'cp-3', role: 'control-plane', address: '10.0.0.13' },
  { name: 'w-1', role: 'worker', address: '10.0.0.21' },
];

/** A separate machine on which nothing is installed, and which meets all requirements. */
export function readyHost({ name, address }: ExpectedNode, preflight: PreflightFacts = preflightWith()): HostFacts {
  const bare = bareHost(name, preflightProbes);
  return {
    ...bare,
    identity: {
      hostname: name,
      machineId: `id of ${name}`,
      productUuid: known(`uuid of ${name}`),
      sshHostKeys: [`ssh-ed25519 key-of-${name}`],
      macs: { eth0: `52:54:00:00:00:${address.split('.').at(-1) ?? ''}` },
    },
    platform: { ...bare.platform, memoryBytes: 4 * GIBIBYTE },
    addresses: [{ interface: 'eth0', address, prefixLength: 24 }],
    preflight,
    lookedAt: { fromMs: ASKED_MS, untilMs: ANSWERED_MS },
  };
}

const OPEN: readonly Omit<PortTry, 'to'>[] = [
  { protocol: 'tcp', port: 6443, outcome: 'open' },
  { protocol: 'udp', port: 8472, outcome: 'open' },
];

function networkOf(name: string): NetworkFacts {
  const others = preflightNodes.filter((node) => node.name !== name);
  return {
    ports: others.flatMap(({ name: to }) => OPEN.map((each) => ({ ...each, to }))),
    sizes: others.map(({ name: to }) => ({ to, sizeBytes: 1500, arrived: true })),
  };
}

/** Four machines that are ready for a cluster. */
export const readyInput: PreflightInput = {
  wide: {
    endpoint: { host: 'api.demo.kubewright.internal', port: 7443 },
    network: { podCIDR: '10.244.0.0/16', serviceCIDR: '10.96.0.0/16' },
  },
  parts: plainLists(),
  nodes: preflightNodes,
  architectures: ['amd64'],
  packages: { from: 'mirror' },
  kubeletFlags: flags136.kubelet,
  snapshot: {
    hosts: Object.fromEntries(preflightNodes.map((node) => [toHostId(node.name), known(readyHost(node))])),
    cluster: unknown('no machine that was reached is a control plane'),
  },
  network: Object.fromEntries(preflightNodes.map(({ name }) => [name, known(networkOf(name))])),
};

/** The same, with the facts of one machine replaced. */
export function withFact(name: string, fact: Observed<HostFacts>): PreflightInput {
  return {
    ...readyInput,
    snapshot: { ...readyInput.snapshot, hosts: { ...readyInput.snapshot.hosts, [toHostId(name)]: fact } },
  };
}

/** The same, with some facts of one machine changed. */
export function withMachine(name: string, change: (host: HostFacts) => Partial<HostFacts>): PreflightInput {
  const node = preflightNodes.find((each) => each.name === name) as ExpectedNode;
  const host = readyHost(node);
  return withFact(name, known({ ...host, ...change(host) }));
}

/** The same, with some lines in the recording of one machine changed. */
export function withPreflight(
  name: string,
  ...changes: readonly (readonly [from: string, to: string])[]
): PreflightInput {
  const node = preflightNodes.find((each) => each.name === name) as ExpectedNode;
  return withFact(name, known(readyHost(node, preflightWith(...changes))));
}

/** The same, with the port tests of one machine changed. */
export function withNetwork(name: string, change: (facts: NetworkFacts) => Partial<NetworkFacts>): PreflightInput {
  const facts = networkOf(name);
  return { ...readyInput, network: { ...readyInput.network, [name]: known({ ...facts, ...change(facts) }) } };
}
