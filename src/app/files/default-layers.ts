import { presumedRelease } from '../../catalogue/catalogue.ts';
import type { ClusterNode, ClusterWide, ComponentArg } from '../../model/cluster.ts';
import { controlPlaneComponents, eachComponent } from '../../model/control-plane-components.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { ALL_FEATURES } from '../../model/features.ts';
import { constant } from '../../model/scope.ts';
import { flagsWithDefaults } from '../../planners/documents/default-flags.ts';
import { kubeProxyConfiguration, kubeletConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import { kubeadmFlags } from '../../planners/settings/kubeadm-flags.ts';
import { valueAt, type DocumentPath } from '../../spec/document-path.ts';
import type { Layer } from '../../spec/explain/key-values.ts';

const byName = (args: readonly ComponentArg<string>[]): object => ({
  extraArgs: Object.fromEntries(args.map(({ name, value }) => [name, value])),
});

/**
 * Flags and fields that a cluster gets although its file does not name them, at a path of the cluster scope.
 * They come from the same functions as the files of the nodes.
 */
export function defaultLayers(path: DocumentPath, given: ClusterWide, node: ClusterNode | undefined): readonly Layer[] {
  // Below a whole section, they would hide the few values of the file.
  const isAsked = path.some(
    (part) => part === 'config' || controlPlaneComponents.some((component) => component === part),
  );
  if (!isAsked) return [];
  const wide = {
    ...given,
    args: eachComponent(() => []),
    kubeletConfig: { entries: [] },
    kubeProxyConfig: { entries: [] },
  };
  const own = {
    controlPlane: eachComponent((component) => byName(flagsWithDefaults(component, wide, ALL_FEATURES))),
    kubelet: { config: kubeletConfiguration(wide, ALL_FEATURES) },
    kubeProxy: {
      config:
        wide.kubeProxyMode === 'none' ? {} : kubeProxyConfiguration(wide, { leaveAlone: constant(false), why: '' }),
    },
  };
  const source = {
    node: node?.name ?? 'NODE',
    address: node?.address.openFor(node.name) ?? 'ADDRESS',
    clusterName: wide.name,
    podCIDR: rangesOf(wide.network, 'podCIDR'),
    serviceCIDR: rangesOf(wide.network, 'serviceCIDR'),
    dnsDomain: wide.network.dnsDomain,
    etcdVersion: presumedRelease(wide.kubernetesVersion)?.versions.etcd,
  };
  const ofKubeadm = { controlPlane: eachComponent((component) => byName(kubeadmFlags(component, source))) };
  return [
    { tree: valueAt({ spec: own }, path), sourceOf: () => ({ from: 'default', where: 'kubewright, in new clusters' }) },
    { tree: valueAt({ spec: ofKubeadm }, path), sourceOf: () => ({ from: 'default', where: 'kubeadm' }) },
  ];
}
