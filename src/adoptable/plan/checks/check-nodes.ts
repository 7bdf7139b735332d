import { familyOf } from '../../../catalogue/distributions.ts';
import { otherWorkersOf, type NodesOfFile } from '../../../facts/decisions/node-owners.ts';
import {
  KUBELET_CLIENT_CERTIFICATE,
  SUPER_ADMIN_CONF,
  MANIFESTS_DIR,
  CONTROL_PLANE_COMPONENTS,
  manifestPath,
} from '../../../facts/kubernetes-paths.ts';
import { kubeletIdentity } from '../../../facts/own-kubelet.ts';
import { API_SERVER_PORT } from '../../../model/cluster.ts';
import { known } from '../../../plan/fact.ts';
import { API_PROXY_UNIT } from '../../../planners/files/api-proxy.ts';
import { HOSTS_FILE } from '../../../planners/files/system.ts';
import { BALANCER_SETTINGS, balancersOf, getsEtcdPod, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';
import { kubeVipsOf } from './read-kube-vip.ts';
import { KUBE_VIP_MANIFESTS } from '../../../facts/adoption/kube-vip.ts';

const ETCD_METRICS_PORT = 2381;
const ETCD_PORTS = [2379, 2380];

interface ListedNodes extends Pick<FoundCluster, 'facts'> {
  readonly nodes: readonly Omit<FoundNode, 'survey'>[];
}

/**
 * Compares the nodes of the file with those of the cluster.
 * This must hold for every run of an adoption, also for one that continues, undoes or finishes it.
 */
export function checkNodes({ facts, nodes }: ListedNodes, notes: Notes, file: NodesOfFile): void {
  const named = new Set([...nodes, ...otherWorkersOf(facts, file)].map(({ name }) => name));
  for (const { name, internalIPs } of Object.values(facts.nodes))
    if (!named.has(name))
      notes.reject('adopt-nodes', `the cluster has ${name} at ${internalIPs.join(', ')}, and the file does not`);
  for (const { name, role, address, host } of nodes) {
    const seen = facts.nodes[name];
    const reject = (words: string): void => notes.reject('adopt-nodes', words, { node: name });
    if (seen === undefined)
      notes.reject('adopt-nodes', 'the cluster has no node with this name', {
        node: name,
        fix: 'correct the name, or add the node after the adoption',
      });
    else if (seen.internalIPs[0] !== address)
      reject(`the file has ${address}, and the cluster has ${seen.internalIPs.join(', ') || 'no address'}`);
    else if (seen.isControlPlane !== (role === 'control-plane'))
      reject(`its role is ${role} in the file, but not in the cluster`);
    else if (kubeletIdentity(name, { read: (key) => key.pick({ host: known(host), cluster: known(facts) }) }) !== 'own')
      reject(
        `${KUBELET_CLIENT_CERTIFICATE} and the CA on the machine do not show that it is this node of this cluster`,
      );
  }
}

/** Checks that every node is Ready, and that kubewright can prepare its machine. */
export function checkMachines({ facts, nodes }: FoundCluster, endpointPort: number, notes: Notes): void {
  const ofControlPlanes = [
    ...CONTROL_PLANE_COMPONENTS.map(manifestPath),
    ...(kubeVipsOf({ nodes }).length > 0 ? KUBE_VIP_MANIFESTS : []),
  ];
  for (const node of nodes) {
    const { platform, files } = node.host;
    const reject = (seen: string, fix?: string): void =>
      notes.reject('adopt-machine', seen, { node: node.name, ...(fix !== undefined && { fix }) });
    const hosts = files[HOSTS_FILE];
    if (facts.nodes[node.name]?.isReady === false)
      notes.reject('adopt-health', 'the node is not Ready', {
        node: node.name,
        ...(node.role === 'worker' && { fix: 'repair it, or give it hold: true to go on without it' }),
      });
    if (familyOf(platform) === undefined)
      reject(
        `kubewright does not know the packages of ${platform.osName}`,
        'replace the node with one that has a supported distribution',
      );
    if (hosts?.type !== 'file' || hosts.text === undefined)
      reject(`${HOSTS_FILE} is not a regular text file of at most 64 KiB`);
    checkPorts(node, endpointPort, reject);
    checkStaticPods(node, ofControlPlanes, notes);
    checkBalancerPort(node, notes);
  }
}

function checkStaticPods(node: FoundNode, ofControlPlanes: readonly string[], notes: Notes): void {
  const { name, survey } = node;
  const own = [...(node.role === 'control-plane' ? ofControlPlanes : []), ...balancersOf(node)];
  for (const path of balancersOf(node))
    notes.converts(
      `${path} goes, and kubewright's proxy serves 127.0.0.1:${API_SERVER_PORT}. Open connections to that port end once`,
      name,
    );
  for (const [path, text] of survey.texts) {
    if (!path.startsWith(`${MANIFESTS_DIR}/`) || own.includes(path)) continue;
    if (text.includes(SUPER_ADMIN_CONF))
      notes.reject('adopt-setting', `${path} uses ${SUPER_ADMIN_CONF}`, {
        node: name,
        why: 'kubewright deletes that file, because it bypasses RBAC',
        fix: 'replace super-admin.conf by admin.conf in that file. The pod then restarts, and an address that it holds may move to another node',
      });
    else notes.keeps(`the static pod ${path}. Nodes that join later do not get it`, name);
  }
}

function checkBalancerPort(node: FoundNode, notes: Notes): void {
  for (const path of balancersOf(node).flatMap((manifest) => BALANCER_SETTINGS.get(manifest) ?? [])) {
    const port = /^[ \t]*(?:listen|bind)[ \t]+127\.0\.0\.1:(\d+)/m.exec(node.survey.texts.get(path) ?? '')?.[1];
    if (port !== undefined && Number(port) !== API_SERVER_PORT)
      notes.reject('adopt-setting', `${path} serves 127.0.0.1:${port}`, {
        node: node.name,
        why: `kubewright's proxy takes only the port ${API_SERVER_PORT}, so clients of the other one would lose the API`,
        fix: `run Kubespray with loadbalancer_apiserver_port: ${API_SERVER_PORT}`,
      });
  }
}

function checkPorts(node: FoundNode, endpointPort: number, reject: (seen: string, fix: string) => void): void {
  const { preflight } = node.host;
  const ports = [
    endpointPort,
    ...(getsEtcdPod(node) ? [ETCD_METRICS_PORT] : []),
    ...(node.etcd === 'joins' ? ETCD_PORTS : []),
  ];
  for (const { port, protocol, process, unit } of preflight?.listeners.state === 'known'
    ? preflight.listeners.value
    : [])
    if (protocol === 'tcp' && ports.includes(port) && unit !== API_PROXY_UNIT && process !== 'etcd')
      reject(`${process || 'a program'} listens on port ${port}`, 'give that program another port');
}
