import { KUBELET_CONFIG_FILE, KUBELET_DATA_SHELL, RUNTIME_DATA_SHELL } from './remote-paths.ts';
import { shellFile } from './shell-file.ts';

/** Defines `kw_threshold` and `kw_eviction_limit`. */
export const EVICTION_SHELL = shellFile('shell/eviction-limit.sh', {
  values: { KUBELET_CONFIG: KUBELET_CONFIG_FILE },
  shell: { KUBELET_DATA_SHELL, RUNTIME_DATA_SHELL },
});
