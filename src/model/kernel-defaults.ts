/** A kubelet with `protectKernelDefaults` does not start without them (kubelet, cm/container_manager_linux.go). */
export const KERNEL_DEFAULTS = {
  'kernel.keys.root_maxbytes': 25_000_000,
  'kernel.keys.root_maxkeys': 1_000_000,
  'kernel.panic': 10,
  'kernel.panic_on_oops': 1,
  'vm.overcommit_memory': 1,
  'vm.panic_on_oom': 0,
};
