import { DATA_DIRS } from '../../model/node-system.ts';
import { KUBELET_DATA_SHELL, RUNTIME_DATA_SHELL } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { manifestPath } from '../kubernetes-paths.ts';

/** A file system that the node needs. */
export interface DiskFact {
  readonly mountPoint: string;
  /** The needed folders on it. */
  readonly paths: readonly string[];
  readonly sizeBytes: number;
  readonly freeBytes: number;
  /** Only if it is full, or nearly so. */
  readonly lacks?: 'space' | 'inodes';
}

export interface ResourceFacts {
  /** Average of the last minute. */
  readonly load: number;
  readonly freeMemoryBytes: number;
  /** Pods that the kubelet has a folder for. */
  readonly pods: number;
  /** Empty if they did not answer in time. */
  readonly disks: readonly DiskFact[];
}

const FOLDERS = `/ /run /etc/kubernetes /var/lib/etcd /var/lib/kubewright /var/log /var/log/pods ${DATA_DIRS.kubelet}`;
const DISK_SECONDS = 3;
const KIBIBYTE = 1024;
/** A disk is nearly full below both. */
const LEAST_FREE = { share: 0.05, bytes: 2 * KIBIBYTE ** 3 };
const LEAST_FREE_INODES = 0.01;

/** `df` leaves out the folders that a node does not have. */
export const RESOURCES = String.raw`${KUBELET_DATA_SHELL}
read -r load _ < /proc/loadavg; echo "load $load"
grep '^MemAvailable:' /proc/meminfo
set -- "$kw_kubelet_data"/pods/*; [ -e "$1" ] || shift; echo "pods $#"
audit=$(sed -n 's|.*--audit-log-path=\(/.*\)/.*|\1|p' ${manifestPath('kube-apiserver')})
${RUNTIME_DATA_SHELL}
timeout ${limit(DISK_SECONDS)} df -k --output=size,avail,itotal,iavail,file,target \
  ${FOLDERS} "$kw_kubelet_data" "$kw_runtime_data" "$audit"`;

/** Some file systems count no inodes, and show 0 or a dash. */
const DISK_LINE = /^ *(\d{1,15}) +(\d{1,15}) +(\d+|-) +(\d+|-) +(\/\S*) +(\/.*)$/gm;

export function parseResources(text = ''): { readonly resources?: ResourceFacts } {
  if (text === '') return {};
  const numberAfter = (name: string): number =>
    Number(new RegExp(String.raw`^${name} +(\d{1,15}(\.\d+)?)`, 'm').exec(text)?.[1] ?? 0);
  const disks = new Map<string, DiskFact>();
  for (const [, size, free, inodes, freeInodes, path = '', mountPoint = ''] of text.matchAll(DISK_LINE)) {
    const sizeBytes = Number(size) * KIBIBYTE;
    const freeBytes = Number(free) * KIBIBYTE;
    disks.set(mountPoint, {
      mountPoint,
      paths: [...new Set([...(disks.get(mountPoint)?.paths ?? []), path])],
      sizeBytes,
      freeBytes,
      ...(Number(freeInodes) < LEAST_FREE_INODES * Number(inodes) && { lacks: 'inodes' }),
      ...(freeBytes < Math.min(LEAST_FREE.share * sizeBytes, LEAST_FREE.bytes) && { lacks: 'space' }),
    });
  }
  const freeMemoryBytes = numberAfter('MemAvailable:') * KIBIBYTE;
  return {
    resources: { load: numberAfter('load'), freeMemoryBytes, pods: numberAfter('pods'), disks: [...disks.values()] },
  };
}
