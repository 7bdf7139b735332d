// Workers that were down while the cluster went on without them.
import { adoptionStateOf } from './adoption/adoption-state.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import type { HostFacts } from './host-facts.ts';
import { CLUSTER_CA } from './kubernetes-paths.ts';
import { viewOfHost } from './observed.ts';
import { hasOwnKubelet, KUBELET_PROGRAM, kubeletIdentity } from './own-kubelet.ts';

/** What a worker needs that has missed a rotation of the CAs. */
export const afterMissedRotation = (name: string): string =>
  `run kubeadm reset there and kubectl delete node ${name}. Then kubewright apply joins it again`;

/** What a worker needs that has missed the adoption. */
export const afterMissedAdoption = (name: string): string =>
  `drain it, run kubectl delete node ${name}, and reset it with your old tool`;

/** Why a worker that has joined cannot take part any more. */
export function whyLeftBehind(name: string, host: HostFacts, cluster: ClusterFacts): string | undefined {
  const { marks = [], flaws = {} } = host.fileHealth ?? {};
  const hasOtherKubelet = KUBELET_PROGRAM in host.files && !hasOwnKubelet(host) && !marks.includes('installed');
  if (hasOtherKubelet && adoptionStateOf(cluster) === 'finished')
    return `the adoption has not included it, so it still has the files of another tool. First ${afterMissedAdoption(name)}. Then kubewright apply joins it as a new node`;
  // If the worker is Ready, it is the published CA that is wrong. A damaged file has its own repair.
  if (cluster.nodes[name]?.isReady !== false || flaws[CLUSTER_CA] !== undefined) return undefined;
  const view = viewOfHost(host, cluster);
  return kubeletIdentity(name, { read: (key) => key.pick(view) }) === 'other-cluster'
    ? `${CLUSTER_CA} on its machine is not the CA of the cluster. If it has missed a rotation, ${afterMissedRotation(name)}. Otherwise check its address in the cluster file`
    : undefined;
}
