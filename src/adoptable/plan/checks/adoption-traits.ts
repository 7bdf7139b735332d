import { networkAgentsOf } from '../../../facts/network-agents.ts';
import type { AdoptionTraits } from '../../../model/adoption-risks.ts';
import { mainPluginOf } from '../../../model/network-agent.ts';
import { plainVersion } from '../../../util/plain-version.ts';
import { isMemberOf, membersOf } from '../etcd-move.ts';
import {
  controlPlanesOf,
  etcdFolderOf,
  getsEtcdPod,
  hasEtcdUnit,
  type FoundCluster,
  type FoundNode,
} from '../found-cluster.ts';
import { KUBESPRAY_KUBELET_CONFIG } from '../wanted-kubelet.ts';
import { configurationOf } from './read-cluster-settings.ts';
import { kubeVipsOf } from './read-kube-vip.ts';

const hasKubesprayLayout = ({ host }: FoundNode): boolean => host.files[KUBESPRAY_KUBELET_CONFIG]?.type === 'file';

export function adoptionTraitsOf(found: FoundCluster): AdoptionTraits {
  const controlPlanes = controlPlanesOf(found);
  const plugin = mainPluginOf(networkAgentsOf(found.facts));
  const oldMembers = membersOf(found).filter(
    (member) => !controlPlanes.some((node) => node.etcd === 'joins' && isMemberOf(node, member)),
  );
  return {
    version: plainVersion(found.facts.version),
    controlPlanes: controlPlanes.length,
    hasKubesprayEtcdPods: controlPlanes.some((node) => !getsEtcdPod(node) && hasKubesprayLayout(node)),
    hasOtherEtcdFolder: found.nodes.some((node) => etcdFolderOf(node) !== undefined),
    hasSingleEtcdUnit: oldMembers.length === 1 && controlPlanes.some(hasEtcdUnit),
    otherPlugin: plugin?.product === 'calico' || plugin?.product === 'flannel' ? undefined : plugin?.workload,
    hasKubeVip: kubeVipsOf(found).length > 0,
    isDualStack: configurationOf(found)?.networking.podSubnet.includes(',') === true,
  };
}
