import { ADMIN_CONF, manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { rangesOf } from '../../model/dual-stack.ts';

const COMPONENTS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

/**
 * The key of the cluster file that no control plane has, among those that never change or only change in an upgrade.
 * It needs no API, and no ConfigMap that may be lost.
 */
export function whyFileDiffers({ wide, nodes }: Cluster, snapshot: Pick<Snapshot, 'hosts'>): string | undefined {
  const hosts = nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name);
    return role === 'control-plane' && host.state === 'known' ? [host.value] : [];
  });
  const manifests = hosts.flatMap(({ files }) =>
    COMPONENTS.map((name) => files[manifestPath(name)]).flatMap((file) => (file?.type === 'file' && file.text) || []),
  );
  const flag = (name: string): readonly string[] =>
    manifests.flatMap((text) => new RegExp(`--${name}=([\\w.:/,-]+)`).exec(text)?.[1] ?? []);
  const servers = hosts.map(({ kubeconfigs }) => kubeconfigs[ADMIN_CONF]?.server ?? '');
  const versions = manifests.map((text) => imageVersion(imageIn(text)));
  const compared: readonly (readonly [key: string, wanted: string, found: readonly string[]])[] = [
    ['metadata.name', wide.name, flag('cluster-name')],
    ['spec.endpoint', `https://${wide.endpoint.host}:${wide.endpoint.port}`, servers],
    ['spec.network.podCIDR', rangesOf(wide.network, 'podCIDR'), flag('cluster-cidr')],
    ['spec.network.serviceCIDR', rangesOf(wide.network, 'serviceCIDR'), flag('service-cluster-ip-range')],
    ['spec.kubernetes.version', wide.kubernetesVersion, versions],
  ];
  return compared.find(([, wanted, found]) => found.some((value) => value !== '') && !found.includes(wanted))?.[0];
}
