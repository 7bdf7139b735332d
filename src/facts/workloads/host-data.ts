import { posix } from 'node:path';
import type { PodSpec } from 'kubernetes-types/core/v1.d.ts';

/** The cluster autoscaler's mark for a pod that keeps nothing of value on its node. */
export const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';

/** Folders that describe a node or belong to its system. Pods keep no data of their own there. */
const OF_SYSTEM = ['/dev', '/proc', '/sys', '/etc', '/run', '/var/run', '/var/log', '/var/lib/kubelet'];
const WITHOUT_DATA: ReadonlySet<string> = new Set(['Socket', 'CharDevice', 'BlockDevice']);

/** Whether a path on a node may hold a pod's data. `kubeletFolders`: those that replace /var/lib/kubelet. */
export function mayHoldData(path: string, kubeletFolders: readonly string[] = []): boolean {
  const whole = posix.join('/', path, '/');
  const isOfSystem = [...OF_SYSTEM, ...kubeletFolders].some((folder) => whole.startsWith(`${folder}/`));
  return whole !== '/' && !isOfSystem && !whole.endsWith('.sock/');
}

/** The paths of the hostPath volumes that a container may write, except sockets and devices. */
export function writableHostPaths(spec: Partial<PodSpec>): readonly string[] {
  const { volumes = [], containers = [], initContainers = [] } = spec;
  const paths = volumes.flatMap(({ name, hostPath }) => {
    if (hostPath === undefined || WITHOUT_DATA.has(hostPath.type ?? '')) return [];
    return [...initContainers, ...containers]
      .flatMap(({ volumeMounts = [] }) => volumeMounts)
      .filter((mount) => mount.name === name && mount.readOnly !== true)
      .map(({ subPath = '' }) => posix.join(hostPath.path, subPath));
  });
  return [...new Set(paths)];
}
