import type { ClusterScoped } from '../../model/scope.ts';
import { clusterScoped } from '../../model/cluster-scoped.ts';
import type { HostFacts } from '../host-facts.ts';

/** kube-proxy sets this kernel parameter when it starts, and fails if it cannot. */
export const CONNTRACK_SYSCTL = 'net.netfilter.nf_conntrack_max';

export interface ConntrackDecision {
  /** Whether kube-proxy must not change the size of the kernel's connection table. */
  readonly leaveAlone: ClusterScoped<true> | ClusterScoped<false>;
  readonly why: string;
}

/**
 * One decision for the whole cluster from the facts of all nodes, because they share one kube-proxy configuration. The
 * order of nodes does not matter. A fresh machine lacks the parameter only until kubewright has loaded nf_conntrack.
 */
export function decideConntrack(hosts: readonly HostFacts[]): ConntrackDecision {
  const lacking = hosts.filter(({ platform }) => platform.container !== 'none').length;
  if (lacking === 0)
    return {
      leaveAlone: clusterScoped(false),
      why: 'kube-proxy can set the size of the connection table on every node',
    };
  return {
    leaveAlone: clusterScoped(true),
    why: `kube-proxy cannot set the size of the connection table on ${lacking} of ${hosts.length} nodes (containers)`,
  };
}
