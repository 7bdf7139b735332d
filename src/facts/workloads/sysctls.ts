type KubeletConfig = Readonly<Record<string, unknown>>;

/** Every kubelet admits these (Kubernetes 1.36, kubelet/sysctl/safe_sysctls.go). */
const SAFE: ReadonlySet<string> = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
]);

/** If the first separator of a name is a slash, slashes and dots have changed their roles. */
const dotted = (name: string): string =>
  /^[^.]*\//.test(name) ? name.replaceAll(/[./]/g, (separator) => (separator === '.' ? '/' : '.')) : name;

function allows({ allowedUnsafeSysctls }: KubeletConfig, name: string): boolean {
  const patterns = Array.isArray(allowedUnsafeSysctls) ? allowedUnsafeSysctls.map((each) => dotted(String(each))) : [];
  return patterns.some((pattern) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern));
}

/** Whether a kubelet admits this sysctl only with its old configuration. Others are safe, or a flag allows them. */
export function isWithdrawn(
  sysctl: string,
  was: KubeletConfig | undefined,
  config: KubeletConfig | undefined,
): boolean {
  const name = dotted(sysctl);
  return was !== undefined && config !== undefined && !SAFE.has(name) && allows(was, name) && !allows(config, name);
}
