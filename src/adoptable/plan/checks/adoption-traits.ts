import { networkAgentsOf } from '../../../facts/network-agents.ts';
import type { AdoptionTraits } from '../../../model/adoption-risks.ts';
import { mainPluginOf } from '../../../model/network-agent.ts';
import { plainVersion } from '../../../util/plain-version.ts';
import { isMemberOf, membersOf, movesEtcd } from '../etcd-move.ts';
import { controlPlanesOf, etcdFolderOf, getsEtcdPod, hasEtcdUnit, type FoundCluster } from '../found-cluster.ts';
import { configurationOf } from './read-cluster-settings.ts';
import { runningKubeProxy } from './read-kube-proxy.ts';
import { kubeVipsOf } from './read-kube-vip.ts';

export function adoptionTraitsOf(found: FoundCluster): AdoptionTraits {
  const controlPlanes = controlPlanesOf(found);
  const agents = networkAgentsOf(found.facts);
  const plugin = mainPluginOf(agents);
  const oldMembers = membersOf(found).filter(
    (member) => !controlPlanes.some((node) => node.etcd === 'joins' && isMemberOf(node, member)),
  );
  return {
    version: plainVersion(found.facts.version),
    controlPlanes: controlPlanes.length,
    movesEtcd: movesEtcd(found),
    hasEtcdPods: !controlPlanes.every(getsEtcdPod),
    hasOtherEtcdFolder: found.nodes.some((node) => etcdFolderOf(node) !== undefined),
    hasSingleEtcdUnit: oldMembers.length === 1 && controlPlanes.some(hasEtcdUnit),
    otherPlugin: plugin?.product === 'calico' || plugin?.product === 'flannel' ? undefined : plugin?.workload,
    hasDnsCache: agents.some(({ role }) => role === 'dns-cache'),
    hasKubeVip: kubeVipsOf(found).length > 0,
    hasIpvs: runningKubeProxy(found)?.['mode'] === 'ipvs',
    isDualStack: configurationOf(found)?.networking.podSubnet.includes(',') === true,
  };
}
