import { STORE_DIR } from '../shell/remote-paths.ts';
import type { FileFact } from './host-facts.ts';

export const CONTAINERD_PROGRAM = '/usr/local/bin/containerd';

/** Whether kubewright has installed this program. */
export const isFromStore = (program: FileFact): boolean =>
  program.type === 'link' && program.target.startsWith(`${STORE_DIR}/`);
