/**
 * Programs that run as static pods on a control plane, by their keys in the cluster file and in kubeadm's
 * ClusterConfiguration.
 */
export const CONTROL_PLANE_PROGRAMS = {
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  etcd: 'etcd',
} as const;

export type ControlPlaneComponent = keyof typeof CONTROL_PLANE_PROGRAMS;

export const controlPlaneComponents: readonly ControlPlaneComponent[] = [
  'apiServer',
  'controllerManager',
  'scheduler',
  'etcd',
];

export function eachComponent<T>(
  value: (component: ControlPlaneComponent) => T,
): Readonly<Record<ControlPlaneComponent, T>> {
  return {
    apiServer: value('apiServer'),
    controllerManager: value('controllerManager'),
    scheduler: value('scheduler'),
    etcd: value('etcd'),
  };
}
