import { networkAgentsOf } from '../../../facts/network-agents.ts';
import { isBefore } from '../../../model/kubernetes-version.ts';
import { mainPluginOf } from '../../../model/network-agent.ts';
import { plainVersion } from '../../../util/plain-version.ts';
import { movesEtcd } from '../etcd-move.ts';
import { controlPlanesOf, etcdFolderOf, getsEtcdPod, type FoundCluster } from '../found-cluster.ts';
import { configurationOf } from './read-cluster-settings.ts';
import { runningKubeProxy } from './read-kube-proxy.ts';
import { kubeVipsOf } from './read-kube-vip.ts';

/** What this cluster has, and no cluster had that was adopted on machines. docs/support.md lists those. */
export function untriedParts(found: FoundCluster): readonly string[] {
  const version = plainVersion(found.facts.version);
  const controlPlanes = controlPlanesOf(found);
  const agents = networkAgentsOf(found.facts);
  const plugin = mainPluginOf(agents);
  const parts: readonly (readonly [isSo: boolean, words: string])[] = [
    [movesEtcd(found), 'etcd moves to other machines'],
    [
      controlPlanes.length > 1 && !controlPlanes.every(getsEtcdPod),
      'several members of etcd run in static pods, as with kubeadm',
    ],
    [found.nodes.some((node) => etcdFolderOf(node) !== undefined), 'etcd has another data folder'],
    [isBefore(version, '1.33'), `the cluster has Kubernetes ${version}`],
    [
      plugin !== undefined && plugin.product !== 'calico' && plugin.product !== 'flannel',
      `the network plugin is ${plugin?.workload}`,
    ],
    [agents.some(({ role }) => role === 'dns-cache'), 'the nodes have a DNS cache'],
    [kubeVipsOf(found).length > 0, 'the control planes run kube-vip'],
    [runningKubeProxy(found)?.['mode'] === 'ipvs', 'kube-proxy has the mode ipvs'],
    [configurationOf(found)?.networking.podSubnet.includes(',') === true, 'the cluster has IPv4 and IPv6'],
  ];
  return parts.flatMap(([isSo, words]) => (isSo ? [words] : []));
}
