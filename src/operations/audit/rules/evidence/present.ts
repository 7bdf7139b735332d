import type { ClusterView } from '../../facts/cluster-view.ts';
import type { EtcdMemberFact } from '../../../../facts/cluster-facts.ts';
import type { Machine } from './machine.ts';
import type { ObservedSharedDocument } from './shared-documents.ts';

/** The cluster, as far as it was seen. */
export interface Present {
  readonly machines: readonly Machine[];
  readonly controlPlanes: readonly Machine[];
  readonly cluster: ClusterView | undefined;
  /** Undefined if etcd did not answer. */
  readonly members: readonly EtcdMemberFact[] | undefined;
  /** Texts that all nodes share, parsed. */
  readonly shared: readonly ObservedSharedDocument[];
}
