import type { AgentProduct, NetworkAgent } from '../../model/network-agent.ts';
import { isIPv4Address } from '../../model/ranges.ts';
import type { ContainerJson, PodSpecJson, WorkloadJson } from './workload-json.ts';

/** Installers rename DaemonSets and mirrors rename images, but the names of containers stay. Canal counts as Calico. */
export const AGENT_CONTAINERS: readonly (readonly [AgentProduct, string])[] = [
  ['calico', 'calico-node'],
  ['cilium', 'cilium-agent'],
  ['flannel', 'kube-flannel'],
  ['multus', 'kube-multus'],
];

const CNI_PATH = /^\/(etc\/cni(\/net\.d)?|opt\/cni(\/bin)?)$/;
const PLAIN_PATH = /^(\/[\w@+-][\w.@+-]*)+$/;

const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port < 65_536;
const plainPath = (path: string): string => path.replace(/\/+$/, '').replace(/^\/var\/run\//, '/run/');

/** Recognises a network plugin or a DNS cache by what its pods do on a node. Undefined for other workloads. */
export function agentOf({ kind, metadata, spec }: WorkloadJson): NetworkAgent | undefined {
  const pod = spec.template?.spec;
  if (kind !== 'DaemonSet' || pod?.hostNetwork !== true) return undefined;
  const { containers = [], volumes = [] } = pod;
  const cache = containers.find((container) => localAddresses(container).length > 0);
  const [product, mainName] = AGENT_CONTAINERS.find(([, own]) => containers.some(({ name }) => name === own)) ?? [];
  const main = cache ?? containers.find(({ name }) => name === mainName) ?? containers[0];
  if (main === undefined || (cache === undefined && product === undefined && !writesCni(pod))) return undefined;
  const { image = '' } = main;
  const version = /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1];
  const paths = volumes.map(({ hostPath }) => plainPath(hostPath?.path ?? '')).filter((path) => PLAIN_PATH.test(path));
  const isOperated = metadata.ownerReferences?.some(({ apiVersion }) => apiVersion.startsWith('operator.tigera.io/'));
  return {
    role: cache === undefined ? 'plugin' : 'dns-cache',
    ...(product !== undefined && { product }),
    image,
    ...(version !== undefined && { version }),
    ...(isOperated === true && { isOperated }),
    hostPaths: [...new Set(paths)].sort(),
    ports: containers.flatMap(declaredPorts),
    ...(cache !== undefined && { addresses: localAddresses(cache) }),
    ...(product === 'calico' && calicoSettings(main)),
  };
}

/** Scanners and monitors mount these folders too, but only to read them. */
function writesCni({ initContainers = [], containers = [], volumes = [] }: PodSpecJson): boolean {
  const mounts = [...initContainers, ...containers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  const written = new Set(mounts.filter(({ readOnly }) => readOnly !== true).map(({ name }) => name));
  return volumes.some(({ name, hostPath }) => written.has(name) && CNI_PATH.test(plainPath(hostPath?.path ?? '')));
}

/** The flag `-localip` of node-local-dns. */
function localAddresses({ command = [], args = [] }: ContainerJson): readonly string[] {
  const list = /(?:^| )--?localip[= ](\S+)/.exec([...command, ...args].join(' '))?.[1] ?? '';
  return list.split(',').filter(isIPv4Address);
}

function declaredPorts({ ports = [] }: ContainerJson): NetworkAgent['ports'] {
  return ports
    .filter(({ containerPort, protocol }) => isPort(containerPort) && protocol !== 'SCTP')
    .map(({ containerPort, protocol }) => ({ port: containerPort, protocol: protocol === 'UDP' ? 'udp' : 'tcp' }));
}

/** The backend is in a ConfigMap, but the probe asks BIRD only if it runs. */
function calicoSettings({ env = [], readinessProbe }: ContainerJson): Partial<NetworkAgent> {
  const vxlanPort = Number(env.find(({ name }) => name === 'FELIX_VXLANPORT')?.value);
  return {
    ...(isPort(vxlanPort) && { vxlanPort }),
    ...(readinessProbe?.exec?.command?.includes('-bird-ready') === true && { hasBgp: true }),
    ...(env.some(({ name }) => name === 'FELIX_TYPHAK8SSERVICENAME') && { hasTypha: true }),
  };
}
