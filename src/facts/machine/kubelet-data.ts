import { DATA_DIRS } from '../../model/node-system.ts';
import { KUBELET_DROP_IN } from '../../shell/data-folders.ts';
import type { HostFacts } from '../host-facts.ts';

export const kubeletDataProbe = { probe: 'file', path: KUBELET_DROP_IN, text: true } as const;

/** The data folder in kubewright's drop-in for the kubelet. Undefined if the node has no such file. */
export function kubeletDataOf({ files }: Pick<HostFacts, 'files'>): string | undefined {
  const file = files[KUBELET_DROP_IN];
  return file?.type === 'file'
    ? (/^ExecStart=.* --root-dir=(\S+)/m.exec(file.text ?? '')?.[1] ?? DATA_DIRS.kubelet)
    : undefined;
}
