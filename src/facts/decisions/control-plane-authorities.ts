import type { Role } from '../../model/cluster.ts';
import type { Fact } from '../../plan/fact.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import type { HostFacts } from '../host-facts.ts';
import { ADMIN_CONF, CLUSTER_CA, manifestPath } from '../kubernetes-paths.ts';
import type { ProbeRequest } from '../probe-request.ts';
import { certificateDigests, compareVotes, type AuthorityResult, type AuthorityVote } from './authority-votes.ts';
import { FORMER_IDS_FILE } from './replaced-etcd.ts';

export type Hosts = Readonly<Record<HostId, Fact<HostFacts>>>;

/** A node in the cluster file. */
export interface ListedNode {
  readonly name: string;
  readonly role: Role;
}

/** The control planes of a cluster file, in its order. kubewright asks only them about the cluster. */
export function controlPlaneIds(nodes: readonly ListedNode[]): readonly HostId[] {
  return nodes.flatMap(({ name, role }) => (role === 'control-plane' ? [toHostId(name)] : []));
}

/** Files that show whether a machine is a control plane, and of which cluster. Every look requests them. */
export const CONTROL_PLANE_TRACES: readonly ProbeRequest[] = [
  { probe: 'file', path: ADMIN_CONF, text: false },
  { probe: 'file', path: manifestPath('kube-apiserver'), text: false },
  { probe: 'file', path: CLUSTER_CA, text: true },
  { probe: 'file', path: FORMER_IDS_FILE, text: true },
];

/**
 * Whether a machine has the files that are needed to ask its API server.
 * They do not prove that it may answer for the cluster.
 */
export function hasControlPlaneFiles({ files }: Pick<HostFacts, 'files'>): boolean {
  return files[ADMIN_CONF]?.type === 'file' && files[manifestPath('kube-apiserver')]?.type === 'file';
}

/** How the CA of each given control plane compares with the cluster's CA. */
export interface ControlPlaneAuthorities extends Omit<AuthorityResult<HostId>, 'agreed'> {
  /**
   * Control planes that may answer for the cluster.
   * Their CA does not differ, or they show none because they are new or unreachable.
   */
  readonly trusted: readonly HostId[];
}

/** Compares the CA files of the given control planes. */
export function compareAuthorities(hosts: Hosts, controlPlanes: readonly HostId[]): ControlPlaneAuthorities {
  const votes = controlPlanes.flatMap((hostId) => voteOf(hosts, hostId));
  const { partial, split, ...rest } = compareVotes(votes);
  const differing = [...rest.differing, ...(votes.length === 0 ? [] : silentOnes(hosts, controlPlanes))];
  const trusted =
    split.length > 0 ? [] : controlPlanes.filter((hostId) => !differing.includes(hostId) && !partial.includes(hostId));
  return { trusted, differing, partial, split };
}

function voteOf(hosts: Hosts, hostId: HostId): readonly AuthorityVote<HostId>[] {
  const fact = hosts[hostId];
  const file = fact?.state === 'known' ? fact.value.files[CLUSTER_CA] : undefined;
  const isDamaged = fact?.state === 'known' && fact.value.fileHealth?.flaws[CLUSTER_CA] !== undefined;
  if (file?.type !== 'file' || isDamaged) return [];
  const digests = certificateDigests(file.text ?? '');
  // If a file has no readable certificate, it matches only identical files.
  return [{ name: hostId, certificates: digests.size === 0 ? new Set([file.sha256]) : digests }];
}

/** Control planes that show no CA although others do. Without this check they would escape the comparison. */
function silentOnes(hosts: Hosts, controlPlanes: readonly HostId[]): readonly HostId[] {
  return controlPlanes.filter((hostId) => {
    const fact = hosts[hostId];
    return fact?.state === 'known' && hasControlPlaneFiles(fact.value) && voteOf(hosts, hostId).length === 0;
  });
}
