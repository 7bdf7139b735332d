import type { ClusterFacts, EtcdMemberFact, NodeFact } from '../facts/cluster-facts.ts';
import type { FileFact, HostFacts } from '../facts/host-facts.ts';
import type { View } from '../facts/snapshot.ts';
import { known } from '../plan/fact.ts';
import { recordWith } from '../util/record-with.ts';

/** The view with changed facts of its host. An unknown host stays unknown. */
export function withHost(view: View, change: (host: HostFacts) => Partial<HostFacts>): View {
  return view.host.state === 'known'
    ? { ...view, host: known({ ...view.host.value, ...change(view.host.value) }) }
    : view;
}

export function withFile(view: View, path: string, file: FileFact): View {
  return withHost(view, ({ files }) => ({ files: { ...files, [path]: file } }));
}

/** The view with changed facts of its cluster. A cluster that does not exist yet stays unknown. */
export function withCluster(view: View, change: (cluster: ClusterFacts) => Partial<ClusterFacts>): View {
  return view.cluster.state === 'known'
    ? { ...view, cluster: known({ ...view.cluster.value, ...change(view.cluster.value) }) }
    : view;
}

/** The view with a changed Node object, if that exists. Its cost does not depend on the number of nodes. */
export function withNode(view: View, name: string, change: (node: NodeFact) => NodeFact): View {
  return withCluster(view, ({ nodes }) => {
    const now = nodes[name];
    return now === undefined ? {} : { nodes: recordWith(nodes, name, change(now)) };
  });
}

/** A Node object that a step creates. Only a later look shows its other fields. */
export function predictedNode(name: string, { isControlPlane }: Pick<NodeFact, 'isControlPlane'>): NodeFact {
  return {
    name,
    isReady: false,
    isControlPlane,
    internalIPs: [],
    labels: {},
    annotations: {},
    taints: [],
    podCIDR: '',
    kubeletVersion: '',
  };
}

export function withMembers(view: View, change: (member: EtcdMemberFact) => EtcdMemberFact): View {
  return withCluster(view, ({ etcdMembers }) =>
    etcdMembers.state === 'known' ? { etcdMembers: known(etcdMembers.value.map(change)) } : {},
  );
}
