import { posix } from 'node:path';
import { CLUSTER_CA, ETCD_DATA, KUBELET_CONF, KUBERNETES_DIR } from '../kubernetes-paths.ts';
import { componentOf, valueOf, type ComponentSource } from './components.ts';
import { kubeletConfigPath, kubeletField, manifestsPath, pathAmong } from './kubelet-files.ts';
import type { ComponentName } from './programs.ts';

export const ROOTS_KUBECONFIG = '/root/.kube/config';

/** Where a machine has the files of Kubernetes. */
export interface MachinePaths {
  readonly kubeletConfig: string;
  readonly kubeletKubeconfig: string;
  /** The directory of static pods. */
  readonly manifests: string;
  /** The CA that the kubelet trusts. */
  readonly clusterCa: string;
  readonly etcdData: string;
  /**
   * Where an administrator's kubeconfig may be, the likeliest first.
   * No process names it, but it is next to those of the components.
   */
  readonly adminKubeconfigs: readonly string[];
}

/**
 * The paths that the components of a machine use, from the facts of any look.
 * A path that no component names is that of kubeadm.
 */
export function pathsOf(machine: ComponentSource): MachinePaths {
  const flag = (component: ComponentName, name: string): string | undefined =>
    valueOf(componentOf(machine, component), name);
  const kubeconfigs = (['kubelet', 'kube-controller-manager', 'kube-scheduler'] as const).flatMap(
    (component) => flag(component, 'kubeconfig') ?? [],
  );
  const directories = new Set([...kubeconfigs.map((path) => posix.dirname(path)), KUBERNETES_DIR]);
  return {
    kubeletConfig: kubeletConfigPath(machine),
    kubeletKubeconfig: pathAmong([flag('kubelet', 'kubeconfig')], KUBELET_CONF),
    manifests: manifestsPath(machine),
    clusterCa: pathAmong(
      [flag('kubelet', 'client-ca-file'), kubeletField(machine, 'authentication.x509.clientCAFile')],
      CLUSTER_CA,
    ),
    etcdData: pathAmong([flag('etcd', 'data-dir')], ETCD_DATA),
    adminKubeconfigs: [
      ...[...directories].flatMap((directory) => [`${directory}/admin.conf`, `${directory}/super-admin.conf`]),
      ROOTS_KUBECONFIG,
    ],
  };
}
