import { API_SERVER_PORT, type Cluster, type Role } from '../../model/cluster.ts';
import type { KubeProxyMode } from '../../model/kube-proxy-mode.ts';
import { hasOwnDnsAddress, type DnsSettings } from '../../model/dns.ts';
import type { NodeSystem } from '../../model/node-system.ts';
import type { ControlPlaneFile, FileSources } from '../../model/control-plane-files.ts';
import type { OtherWorkers } from '../../model/other-workers.ts';
import { scheduleOf } from '../../model/snapshot-schedule.ts';
import { sha256 } from '../../util/sha256.ts';

/**
 * A node of the cluster file, in plain values without scopes.
 * That is safe because verification reads all nodes and writes nothing.
 */
export interface ExpectedNode {
  readonly name: string;
  readonly role: Role;
  readonly address: string;
  readonly ipv6Address?: string;
  readonly extraAddresses?: readonly string[];
  /** From the node's labels in the cluster file. */
  readonly zone?: string;
  readonly system?: NodeSystem;
  readonly isHeld?: true;
}

const ZONE_LABEL = 'topology.kubernetes.io/zone';

/** A file of the user on every control plane. */
export interface ExpectedFile extends Pick<ControlPlaneFile, 'key'> {
  readonly path: string;
  readonly sha256: string;
}

/** The expected state. It comes only from the cluster file, and not from a planner. */
export interface ExpectedCluster {
  readonly name: string;
  readonly endpoint: { readonly host: string; readonly port: number };
  readonly nodes: readonly ExpectedNode[];
  readonly otherWorkers?: OtherWorkers | undefined;
  /** Hours between two snapshots of etcd. Absent if control planes take none. */
  readonly snapshotsEveryHours?: number;
  /** Where control planes upload their snapshots. */
  readonly uploadsTo?: string;
  readonly virtualAddress?: string;
  readonly externalHost?: string;
  readonly files?: readonly ExpectedFile[] | 'unread';
  /** Absent if the file names none. */
  readonly kubeProxyMode?: KubeProxyMode;
  readonly isSchedulable?: true;
  readonly hasCompanyCa?: true;
  readonly exposesMetrics?: true;
  /** The file has `policy: disabled`. */
  readonly ignoresPolicies?: true;
  /** Absent if the user runs the DNS servers, or if the file has no settings for CoreDNS. */
  readonly dns?: { readonly address: string; readonly settings: DnsSettings };
  /** By the name of the registry. Absent if there are none. */
  readonly registryCas?: Readonly<Record<string, string>>;
}

export function expectedOf({ wide, nodes, otherWorkers, fileSources }: Cluster): ExpectedCluster {
  const cas = wide.registries.flatMap(({ name, ca }) => (ca === undefined ? [] : [[name, ca] as const]));
  const schedule = scheduleOf(wide);
  return {
    name: wide.name,
    endpoint: { host: wide.endpoint.host, port: wide.endpoint.port },
    nodes: nodes.map(({ name, role, address, ipv6Address, extraAddresses, labels, system, isHeld }) => {
      const zone = labels.openFor(name)[ZONE_LABEL];
      return {
        name,
        role,
        address: address.openFor(name),
        ...(ipv6Address !== undefined && { ipv6Address: ipv6Address.openFor(name) }),
        ...(extraAddresses !== undefined && { extraAddresses: extraAddresses.openFor(name) }),
        ...(zone !== undefined && { zone }),
        ...(system !== undefined && { system: system.openFor(name) }),
        ...(isHeld && { isHeld }),
      };
    }),
    otherWorkers,
    ...((wide.dns !== undefined || hasOwnDnsAddress(wide.network)) &&
      wide.dns?.provider !== 'none' && { dns: { address: wide.network.dnsAddress, settings: wide.dns ?? {} } }),
    ...(cas.length > 0 && { registryCas: Object.fromEntries(cas) }),
    ...expectedAccess(wide, fileSources),
    ...(schedule !== undefined && { snapshotsEveryHours: schedule.everyHours }),
    ...(schedule?.upload !== undefined && { uploadsTo: schedule.upload.address }),
    ...(wide.kubeProxyMode !== undefined && { kubeProxyMode: wide.kubeProxyMode }),
    ...(wide.isSchedulable === true && { isSchedulable: true }),
    ...(wide.companyCa !== undefined && { hasCompanyCa: true }),
    ...(wide.exposesMetrics === true && { exposesMetrics: true }),
    ...(wide.network.policy === 'disabled' && { ignoresPolicies: true }),
  };
}

function expectedAccess(
  wide: Cluster['wide'],
  fileSources: Cluster['fileSources'],
): Pick<ExpectedCluster, 'virtualAddress' | 'externalHost' | 'files'> {
  return {
    ...(wide.virtualAddress !== undefined && { virtualAddress: wide.virtualAddress }),
    ...(wide.external !== undefined && { externalHost: wide.external.host }),
    ...(fileSources !== undefined && {
      files: fileSources === 'unread' ? fileSources : (wide.files ?? []).map((file) => expectedFile(file, fileSources)),
    }),
  };
}

function expectedFile({ path, key, text }: ControlPlaneFile, { secrets }: FileSources): ExpectedFile {
  return { path, sha256: sha256(text ?? secrets.get(path) ?? ''), ...(key !== undefined && { key }) };
}

export function controlPlanesOf({ nodes }: Pick<ExpectedCluster, 'nodes'>): readonly ExpectedNode[] {
  return nodes.filter(({ role }) => role === 'control-plane');
}

/** IPv4 first. */
export function ownAddressesOf({ address, ipv6Address }: ExpectedNode): readonly string[] {
  return ipv6Address === undefined ? [address] : [address, ipv6Address];
}

/** URL of the API at a control plane's own address. */
export function ownServer({ address }: Pick<ExpectedNode, 'address'>): string {
  return `https://${address}:${API_SERVER_PORT}`;
}

export function endpointServer({ endpoint }: Pick<ExpectedCluster, 'endpoint'>): string {
  return `https://${endpoint.host}:${endpoint.port}`;
}
