import { isBefore } from './kubernetes-version.ts';

/**
 * The facts that decide which `--allow` an adoption needs.
 * `adopt` reads them from the cluster, and `import` from an inventory.
 */
export interface AdoptionTraits {
  readonly version: string;
  readonly controlPlanes: number;
  /** etcd runs in static pods, although the cluster has Kubespray's layout. */
  readonly hasKubesprayEtcdPods: boolean;
  readonly hasOtherEtcdFolder: boolean;
  /** etcd has only one member, which is a unit on a control plane. */
  readonly hasSingleEtcdUnit: boolean;
  /** A network plugin other than Calico and flannel. */
  readonly otherPlugin: string | undefined;
  readonly hasKubeVip: boolean;
  readonly isDualStack: boolean;
}

/** What this cluster has, and no cluster had that was adopted on machines. docs/support.md lists those. */
export function untriedParts(traits: AdoptionTraits): readonly string[] {
  const parts: readonly (readonly [isSo: boolean, words: string])[] = [
    [traits.controlPlanes > 1 && traits.hasKubesprayEtcdPods, 'Kubespray runs several etcd members in static pods'],
    [traits.hasOtherEtcdFolder, 'etcd has another data folder'],
    [isBefore(traits.version, '1.33'), `the cluster has Kubernetes ${traits.version}`],
    [traits.otherPlugin !== undefined, `the network plugin is ${traits.otherPlugin}`],
    [traits.hasKubeVip, 'the control planes run kube-vip'],
    [traits.isDualStack, 'the cluster has IPv4 and IPv6'],
  ];
  return parts.flatMap(([isSo, words]) => (isSo ? [words] : []));
}

/** Why the other control planes cannot serve while one restarts. */
export function apiPauseReasons({ controlPlanes, hasSingleEtcdUnit }: AdoptionTraits): readonly string[] {
  if (controlPlanes === 1) return ['the cluster has one control plane'];
  if (controlPlanes <= 2) return ['two etcd members have no quorum while one of them restarts'];
  return hasSingleEtcdUnit ? ['all API servers use one etcd member, which restarts before they use the new ones'] : [];
}

/** Whether a kubelet of this version marks its pods as not ready when it starts, until their probes pass (KEP 4781). */
export const pausesReadiness = (version: string): boolean => isBefore(version, '1.35');
