import { networkAgentsOf } from '../../../facts/network-agents.ts';
import { API_SERVER_PORT, systemOf, type Cluster } from '../../../model/cluster.ts';
import { mainPluginOf } from '../../../model/network-agent.ts';
import { balancersOf, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';
import { MORE_CNI_PROGRAMS } from '../../../model/cni-programs.ts';
import { cacheLoop } from '../../../rules/dns/cache.ts';
import { KUBESPRAYS_RESOLVED } from '../../../shell/resolver-shell.ts';
import { HOSTS_FILE } from '../../../facts/kubernetes-paths.ts';
import { namesIn } from '../../../facts/machine/host-names.ts';
import { PLAIN_SYSTEM } from '../../../model/node-system.ts';

/** Kubespray sets these on every node. Each comes with the kernel's default. */
export const CARRIED_SYSCTLS = { 'fs.inotify.max_user_instances': '128', 'net.ipv4.ip_local_reserved_ports': '' };

const RESOLV_CONF = '/etc/resolv.conf';
export const CARRIED_FILES = [KUBESPRAYS_RESOLVED, RESOLV_CONF];

/** Writes into the file what the nodes have for their network and their pods, so that new nodes get it too. */
export function readNodeNeeds({ facts, nodes }: FoundCluster, notes: Notes): void {
  const agents = networkAgentsOf(facts);
  const { product } = mainPluginOf(agents) ?? {};
  // Kubespray's Calico and Cilium use localhost:6443. Without a worker, no balancer shows that.
  const mayUseLocalhost =
    (product === 'calico' || product === 'cilium') && nodes.every(({ role }) => role !== 'worker');
  if (mayUseLocalhost || nodes.some((node) => balancersOf(node).length > 0))
    notes.set(['spec', 'endpoint', 'workerPort'], API_SERVER_PORT);
  if (agents.some((agent) => agent.product === 'multus'))
    notes.set(['spec', 'network', 'cniPrograms'], MORE_CNI_PROGRAMS);
  readResolvers({ facts, nodes }, notes);
  for (const [name, usual] of Object.entries(CARRIED_SYSCTLS)) readSysctl(nodes, { name, usual }, notes);
}

/** New nodes get the value of a control plane. Every node keeps its own. */
function readSysctl(
  nodes: readonly FoundNode[],
  { name, usual }: { readonly name: string; readonly usual: string },
  notes: Notes,
): void {
  const owners = nodes.filter(({ host }) => host.platform.container === 'none' || name.startsWith('net.'));
  const valueOn = ({ host }: FoundNode): string => host.sysctls[name]?.trim() ?? '';
  const shared = owners.filter(({ role }) => role === 'control-plane').map(valueOn)[0] ?? usual;
  if (shared === usual || !owners.every((node) => /^\d[\d,-]*$/.test(valueOn(node)))) return;
  notes.set(['spec', 'os', 'sysctls', name], shared);
  for (const node of owners) if (valueOn(node) !== shared) notes.set(['os', 'sysctls', name], valueOn(node), node.name);
}

/**
 * Kubespray lets nodes resolve the names of services, for registries and NFS servers in the cluster.
 * Only its file for systemd-resolved fits other machines: `resolv.conf` also has the servers of one machine.
 * A new node gets the file before its first pod, so DNS pods that forward to the node's servers would start in a loop.
 */
function readResolvers({ facts, nodes }: FoundCluster, notes: Notes): void {
  const textOf = ({ host }: FoundNode, path: string): string => {
    const file = host.files[path];
    return file?.type === 'file' ? (file.text ?? '') : '';
  };
  const dropInOf = (node: FoundNode): string =>
    node.host.platform.isResolvedActive ? textOf(node, KUBESPRAYS_RESOLVED) : '';
  const [content = '', ...others] = new Set(nodes.map(dropInOf));
  if (content !== '' && others.length === 0 && cacheLoop(facts) === undefined)
    return notes.set(['spec', 'os', 'files', KUBESPRAYS_RESOLVED], { content, restart: 'systemd-resolved.service' });
  const words =
    "the node's own lookup of services. Nodes that join later need it in os.files, if they pull images or mount volumes by such names";
  for (const node of nodes)
    if (dropInOf(node) !== '' || /^search.* svc\./m.test(textOf(node, RESOLV_CONF))) notes.keeps(words, node.name);
}

const SHOWN_NAMES = 5;

/** Tells of names that only `/etc/hosts` of the running nodes has, and of CAs that containerd does not read yet. */
export function noteNamesAndCas({ nodes }: FoundCluster, given: Cluster, notes: Notes): void {
  const ofNodes = new Set(nodes.map(({ address }) => address));
  const isOutside = (address: string): boolean => !ofNodes.has(address) && !/^(127\.|::1$|f[ef]0\d::)/.test(address);
  for (const { name: node, host } of nodes) {
    const entry = given.nodes.find(({ name }) => name === node);
    const { hosts = {}, trustedCAs } = entry === undefined ? PLAIN_SYSTEM : systemOf(entry);
    const file = host.files[HOSTS_FILE];
    const names = [...namesIn(file?.type === 'file' ? (file.text ?? '').split('\n') : [])]
      .filter(([name, addresses]) => addresses.every(isOutside) && !Object.hasOwn(hosts, name))
      .map(([name]) => name);
    const shown = `${names.slice(0, SHOWN_NAMES).join(', ')}${names.length > SHOWN_NAMES ? ' and more' : ''}`;
    if (names.length > 0)
      notes.keeps(`${shown} in ${HOSTS_FILE}. Nodes that join later get such names only from os.hosts`, node);
    if (trustedCAs !== undefined)
      notes.converts('the trust store gets os.trustedCAs. containerd reads new CAs only at its next start', node);
  }
}
