import { DATA_DIRS } from '../../model/node-system.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import type { HostFacts } from '../host-facts.ts';

export const kubeletDataProbe = { probe: 'file', path: KUBELET_DROP_IN, text: true } as const;

/** The data folder in kubewright's drop-in for the kubelet. Undefined if the node has no such file. */
export function kubeletDataOf({ files }: Pick<HostFacts, 'files'>): string | undefined {
  const file = files[KUBELET_DROP_IN];
  return file?.type === 'file'
    ? (/^ExecStart=.* --root-dir=(\S+)/m.exec(file.text ?? '')?.[1] ?? DATA_DIRS.kubelet)
    : undefined;
}

/**
 * Files in which a kubelet records how it assigned CPUs and memory to pods. A kubelet with another policy does not
 * start with them ("configured policy differs from state checkpoint policy"). Without them, it creates new ones.
 */
export const KUBELET_STATE_FILES = [
  '/var/lib/kubelet/cpu_manager_state',
  '/var/lib/kubelet/memory_manager_state',
] as const;
