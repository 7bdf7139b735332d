import { posix } from 'node:path';
import { podIn, type FoundPod, onNode } from '../facts/found-pod.ts';
import type { Survey } from '../facts/survey.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { MANIFESTS_DIR, PKI_DIR, manifestPath, ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { componentOf } from '../../facts/machine/components.ts';
import type { ComponentName } from '../../facts/machine/programs.ts';
import type { Role } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';

/** A node of the cluster file, as it runs. */
export interface FoundNode {
  readonly name: string;
  readonly role: Role;
  readonly address: string;
  readonly pool?: string | undefined;
  readonly host: HostFacts;
  readonly survey: Survey;
  /** `joins`: a control plane that had no member of etcd before the adoption. `leaves`: a worker that had one. */
  readonly etcd?: 'joins' | 'leaves';
  /** For a control plane that joins, the flags of a member on another node. Absent if no node of the file runs one. */
  readonly etcdFlags?: readonly Flag[];
}

/** A cluster that other software made, with all nodes of the file. */
export interface FoundCluster {
  readonly facts: ClusterFacts;
  readonly nodes: readonly FoundNode[];
}

export const controlPlanesOf = ({ nodes }: Pick<FoundCluster, 'nodes'>): readonly FoundNode[] =>
  nodes.filter(({ role }) => role === 'control-plane');

export type Flag = readonly [name: string, value: string];

/** The flags of a running process. For etcd, they include its environment. */
export function runningFlags(
  { host, survey, etcd, etcdFlags = [] }: FoundNode,
  program: ComponentName,
): readonly Flag[] {
  if (program === 'etcd' && etcd === 'joins') return etcdFlags;
  const processes = [...survey.processes, ...host.processes];
  return (componentOf({ processes }, program)?.settings ?? []).map(({ name, value }) => [name, value]);
}

export const runningFlag = (node: FoundNode, program: ComponentName, flag: string): string | undefined =>
  runningFlags(node, program).findLast(([name]) => name === flag)?.[1];

export const podOf = ({ survey }: FoundNode, component: ControlPlaneComponent): FoundPod | undefined =>
  podIn(survey.texts.get(manifestPath(CONTROL_PLANE_PROGRAMS[component])));

/** Whether the adoption gives this control plane a static pod of etcd. */
export const getsEtcdPod = ({ role, survey, etcd }: FoundNode): boolean =>
  role === 'control-plane' && (etcd === 'joins' || !survey.texts.has(manifestPath('etcd')));

/** Whether this control plane has a member that does not run as a static pod. */
export const hasEtcdUnit = (node: FoundNode): boolean => getsEtcdPod(node) && node.etcd !== 'joins';

export const etcdProcessesOf = ({ survey }: FoundNode): Survey['processes'] =>
  survey.processes.filter(({ name }) => name === 'etcd');

/** The folder on the node in which its member of etcd keeps its data. Undefined for kubeadm's, and without a member. */
export function etcdFolderOf(node: FoundNode): string | undefined {
  if (node.role === 'worker' ? node.etcd !== 'leaves' : node.etcd === 'joins') return undefined;
  const named = runningFlag(node, 'etcd', 'data-dir') ?? ETCD_DATA;
  const pod = podOf(node, 'etcd');
  const folder = posix.resolve('/', (pod && onNode(pod, named)?.path) ?? named);
  return folder === ETCD_DATA ? undefined : folder;
}

/** The versions of the members, from the first control plane that has seen them. */
export const etcdVersionsOf = (found: Pick<FoundCluster, 'nodes'>): readonly string[] =>
  controlPlanesOf(found).find(({ survey }) => survey.etcdVersions.length > 0)?.survey.etcdVersions ?? [];

/**
 * Kubespray has the certificates in another folder, to which kubeadm's is a link.
 * Returns the text with kubeadm's folder.
 */
export function withUsualPki(text: string, { files }: Pick<HostFacts, 'files'>): string {
  const link = files[PKI_DIR];
  if (link?.type !== 'link') return text;
  const folder = posix.resolve(posix.dirname(PKI_DIR), link.target);
  return text === folder ? PKI_DIR : text.replaceAll(`${folder}/`, `${PKI_DIR}/`);
}

/** The manifests with which Kubespray serves the API on the loopback of workers, each with the file of its settings. */
export const BALANCER_SETTINGS: ReadonlyMap<string, string> = new Map([
  [`${MANIFESTS_DIR}/nginx-proxy.yml`, '/etc/nginx/nginx.conf'],
  [`${MANIFESTS_DIR}/haproxy.yml`, '/etc/haproxy/haproxy.cfg'],
]);
export const LOCAL_BALANCERS: readonly string[] = [...BALANCER_SETTINGS.keys()];

export const balancersOf = ({ role, survey }: FoundNode): readonly string[] =>
  role === 'worker' ? LOCAL_BALANCERS.filter((path) => survey.texts.has(path)) : [];

/** Kubespray's CA for etcd. */
export const UNIT_ETCD_CA = {
  authority: '/etc/ssl/etcd/ssl/ca.pem',
  authorityKey: '/etc/ssl/etcd/ssl/ca-key.pem',
} as const;
