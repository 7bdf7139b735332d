import { isDeclared, type OtherWorkers } from '../../model/other-workers.ts';
import type { ClusterFacts, NodeFact } from '../cluster-facts.ts';
import { departedOf } from '../departed-nodes.ts';
import { markedIn, NODE_LIST } from '../kubelet-addresses.ts';
import type { Observed } from '../observed.ts';

// The only place that decides whose a Node is. An "other worker" is one that kubewright has not joined.

type AnyNode = Pick<NodeFact, 'name' | 'isControlPlane' | 'internalIPs'>;

interface Seen<N extends AnyNode> extends Partial<Pick<ClusterFacts, 'configMaps' | 'etcdMembers'>> {
  readonly nodes: Readonly<Record<string, N>>;
}

export interface NodesOfFile {
  readonly nodes: readonly { readonly name: string }[];
  readonly otherWorkers?: OtherWorkers | undefined;
}

/** Workers that neither the file nor the cluster's records know as kubewright's. */
export function otherWorkersOf<N extends AnyNode>(cluster: Seen<N>, file: NodesOfFile): readonly N[] {
  const { nodes, configMaps = {}, etcdMembers } = cluster;
  const marked = markedIn(configMaps[NODE_LIST]);
  // A control plane may have lost its label.
  const members = etcdMembers?.state === 'known' ? etcdMembers.value : [];
  const own = new Set([
    ...[...file.nodes, ...members].map(({ name }) => name),
    ...marked,
    ...Object.keys(departedOf({ configMaps })),
  ]);
  // Without the record, a worker that the file lacks may be one that the user wants to remove.
  const isKnown = (node: N): boolean => marked.length > 0 || isDeclared(node, file.otherWorkers);
  return Object.values(nodes).filter((node) => !node.isControlPlane && !own.has(node.name) && isKnown(node));
}

/** None if the cluster was not seen. */
export const otherWorkersIn = (
  { cluster }: { readonly cluster: Observed<Seen<NodeFact>> },
  file: NodesOfFile,
): readonly NodeFact[] => (cluster.state === 'known' ? otherWorkersOf(cluster.value, file) : []);

export const downAmong = (workers: readonly NodeFact[]): readonly string[] =>
  workers.flatMap(({ name, isReady }) => (isReady ? [] : name));

/** Other workers that the file now has. */
export function takenOverBy(file: NodesOfFile, cluster: Seen<NodeFact>): readonly string[] {
  const others = new Set(otherWorkersOf(cluster, { nodes: [] }).map(({ name }) => name));
  return file.nodes.flatMap(({ name }) => (others.has(name) ? name : []));
}
