import type { NodePort } from './node-ports.ts';

/** Programs of which kubewright knows more than their DaemonSet shows. */
export type AgentProduct = 'calico' | 'cilium' | 'flannel' | 'multus';

/** A DaemonSet without which the pods of a node have no network or no DNS, whoever has installed it. */
export interface NetworkAgent {
  /** `plugin`: it installs CNI programs or their configuration. `dns-cache`: it answers the pods of its node. */
  readonly role: 'plugin' | 'dns-cache';
  readonly product?: AgentProduct;
  /** Of its main container. */
  readonly image: string;
  /** Calico's operator writes the DaemonSet. It changes some time after the chart. */
  readonly isOperated?: true;
  /** Paths of the node that it mounts, sorted. */
  readonly hostPaths: readonly string[];
  /** Ports that its containers declare. They are in the node's network. */
  readonly ports: readonly Pick<NodePort, 'port' | 'protocol'>[];
  /** Addresses that a DNS cache gives to each node. */
  readonly addresses?: readonly string[];
  /** Calico's port, if its variables name one. */
  readonly vxlanPort?: number;
  readonly hasBgp?: true;
  readonly hasTypha?: true;
}

export interface FoundAgent extends NetworkAgent {
  /** `namespace/DaemonSet/name`. */
  readonly workload: string;
}

/** The agent that gives pods their addresses. Others, such as Multus, only add to it. */
export function mainPluginOf(agents: readonly FoundAgent[]): FoundAgent | undefined {
  const plugins = agents.filter(({ role, product }) => role === 'plugin' && product !== 'multus');
  return plugins.find(({ product }) => product !== undefined) ?? plugins[0];
}

/** How a plugin carries the packets of pods between nodes. */
export type Tunnel =
  | { readonly kind: 'vxlan' | 'geneve' | 'wireguard'; readonly port: number }
  | { readonly kind: 'ipip' };

/** The network as a cluster or its backup shows it. */
export interface FoundNetwork {
  readonly agents: readonly FoundAgent[];
  readonly tunnels: readonly Tunnel[];
}

export const isPortNumber = (port: number): boolean => Number.isInteger(port) && port > 0 && port < 65_536;

/**
 * What to do if the network plugin of a node is not ready.
 * Only the start of flannel's pod writes the plugin and its configuration.
 */
export function flannelRestart(node: string): string {
  return `restart the flannel pod of the node, which installs the plugin again: kubectl -n kube-flannel delete pod --field-selector spec.nodeName=${node}. If that does not help, read the log of the new pod`;
}

/** What the values of the chart of Cilium or Calico mean for the nodes. */
export interface PluginTraits {
  /** Where it reaches the API, and the value that says so. */
  readonly api?: { readonly key: string; readonly host: string };
  readonly usesEbpf: boolean;
  /** Its agent has a node selector or a node affinity of the user. */
  readonly choosesNodes: boolean;
}
