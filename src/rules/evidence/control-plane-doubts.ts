import {
  compareAuthorities,
  controlPlaneIds,
  hasControlPlaneFiles,
  type Hosts,
  type ListedNode,
} from '../../facts/decisions/control-plane-authorities.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';

/** A node whose files contradict the cluster file or the other control planes. */
export interface Doubt {
  readonly node: string;
  readonly title: string;
  readonly evidence: string;
  readonly fix: string;
  readonly severity: 'error' | 'warning';
}

interface Seen {
  readonly hosts: Hosts;
}

/** Finds nodes that kubewright does not ask about the cluster, because their files are suspicious. Pure. */
export function doubtsAbout(nodes: readonly ListedNode[], { hosts }: Seen): readonly Doubt[] {
  const { trusted, differing, partial } = compareAuthorities(hosts, controlPlaneIds(nodes));
  const others = trusted.join(', ');
  return [
    ...pretendersAmong(nodes, { hosts }).map((node) => ({
      node,
      title: 'a worker has the files of a control plane',
      evidence: 'it has an admin.conf and the manifest of an API server, and the cluster file lists it as a worker',
      fix: 'correct its role in the cluster file; if the file is right, find out who put these files there',
      severity: 'error' as const,
    })),
    ...differing.map((node) => ({
      node,
      title: 'a control plane has another CA than the others',
      evidence: `${CLUSTER_CA} has no certificate in common with that of ${others}`,
      fix: 'find out who changed the file there; then reset the node and join it again',
      severity: 'error' as const,
    })),
    ...partial.map((node) => ({
      node,
      title: 'the CA files of the control planes are not equal',
      evidence: `${CLUSTER_CA} shares a certificate with that of ${others}, but is not equal to it`,
      fix: 'finish the replacement of the CA: the file must be equal on all control planes',
      severity: 'warning' as const,
    })),
  ];
}

/** Nodes that the cluster file lists as workers and that have the files of a control plane. */
export function pretendersAmong(nodes: readonly ListedNode[], { hosts }: Seen): readonly string[] {
  return nodes.flatMap(({ name, role }) => {
    const fact = hostOfNode({ hosts }, name);
    return role === 'worker' && fact.state === 'known' && hasControlPlaneFiles(fact.value) ? [name] : [];
  });
}

/** Explains why no control plane may answer for the cluster: no CA has a majority. */
export function splitWords(split: readonly (readonly string[])[]): string {
  return (
    `the control planes disagree about the cluster's CA (${CLUSTER_CA}): ` +
    split.map((hostIds) => hostIds.join(', ')).join(' against ')
  );
}
