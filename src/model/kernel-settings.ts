/** A kubelet with `protectKernelDefaults` does not start without them (kubelet, cm/container_manager_linux.go). */
export const KERNEL_DEFAULTS = {
  'kernel.keys.root_maxbytes': 25_000_000,
  'kernel.keys.root_maxkeys': 1_000_000,
  'kernel.panic': 10,
  'kernel.panic_on_oops': 1,
  'vm.overcommit_memory': 1,
  'vm.panic_on_oom': 0,
};

type Sysctls = Readonly<Record<string, string | undefined>>;

/** A name with `*` stands for the setting of each interface that matches, which may be none (sysctl.d(5)). */
export const isSysctlPattern = (name: string): boolean => name.includes('*');

export function coversSysctl(pattern: string, name: string): boolean {
  const [start = '', end] = pattern.split('*');
  if (end === undefined) return pattern === name;
  return !isSysctlPattern(name) && name.startsWith(start) && name.slice(start.length).endsWith(end);
}

/** The entries that win over a pattern, as at a boot: plain names, and patterns later in the file. */
export function overridesOf(pattern: string, wanted: Sysctls): readonly string[] {
  if (!isSysctlPattern(pattern)) return [];
  return Object.keys(wanted).filter((other) =>
    isSysctlPattern(other) ? other > pattern : coversSysctl(pattern, other),
  );
}

/** The settings of a machine that one entry decides. */
export function sysctlsUnder(name: string, except: readonly string[], found: Sysctls): readonly string[] {
  if (!isSysctlPattern(name)) return [name];
  return Object.keys(found).filter(
    (each) =>
      found[each] !== undefined && coversSysctl(name, each) && !except.some((other) => coversSysctl(other, each)),
  );
}
