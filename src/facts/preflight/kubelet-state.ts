/**
 * Files in which a kubelet records how it assigned CPUs and memory to pods. A kubelet with another policy does not
 * start with them ("configured policy differs from state checkpoint policy"). Without them, it creates new ones.
 */
export const KUBELET_STATE_FILES = [
  '/var/lib/kubelet/cpu_manager_state',
  '/var/lib/kubelet/memory_manager_state',
] as const;
