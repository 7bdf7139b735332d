import type { NodeContext } from '../../../model/cluster.ts';
import type { Planning } from '../../../planners/planning/planning.ts';
import type { FoundCluster, FoundNode } from '../../../adoptable/plan/found-cluster.ts';
import type { FoundKey } from '../../../adoptable/plan/found-keys.ts';

/** A node of the file, and how it runs now. */
export interface AdoptedNode {
  readonly context: NodeContext;
  readonly found: FoundNode;
}

/** What all stages of an adoption share. */
export interface Adoption {
  readonly planning: Planning;
  readonly desired: string;
  readonly cluster: FoundCluster;
  readonly nodes: readonly AdoptedNode[];
  /** The leader of etcd comes last. */
  readonly controlPlanes: readonly AdoptedNode[];
  /** The image for members that are not static pods yet. */
  readonly etcdImage: 'etcd' | 'etcd-bridge';
  /** The key for Secrets, without its value. */
  readonly key: Omit<FoundKey, 'secret'> | undefined;
}

/** The URL of the endpoint, as kubeconfigs have it. */
export function endpointServer({ wide: { endpoint } }: Pick<NodeContext, 'wide'>): string {
  return `https://${endpoint.host}:${endpoint.port}`;
}
