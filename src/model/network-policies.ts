import type { ClusterWide } from './cluster.ts';
import type { Features } from './features.ts';

/**
 * Whether a cluster with flannel gets the policy controller.
 * Older clusters may have policies that never had an effect, so they enforce them only if the file asks for it.
 */
export const wantsPolicies = ({ policy }: Pick<ClusterWide['network'], 'policy'>, defaults: Features): boolean =>
  policy === undefined ? defaults.has('network-policies') : policy === 'enabled';

/** Parts of the names of programs that can enforce NetworkPolicies next to flannel. */
const ENFORCER = /kube-router|network-?polic|netpol|calico|canal|cilium|antrea|weave-npc|kindnet|kube-ovn/i;

/** Whether a workload may enforce NetworkPolicies, by its name and its images. */
export const mayEnforcePolicies = (name: string, images: readonly string[] = []): boolean =>
  [name, ...images].some((each) => ENFORCER.test(each));
