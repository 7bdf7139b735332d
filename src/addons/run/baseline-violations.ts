import { below, isMap, itemsOf, textOf } from '../../model/api-object.ts';

/** The lists of pod-security-admission, `policy/check_*.go`, for the newest Kubernetes. Older ones allow less. */
const CAPABILITIES =
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(
    ' ',
  );
const SELINUX_TYPES = ['', 'container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t'];
const SYSCTLS = new RegExp(
  String.raw`^(kernel\.shm_rmid_forced|net\.ipv4\.(ip_local_port_range|ip_local_reserved_ports|ping_group_range|` +
    'ip_unprivileged_port_start|tcp_(syncookies|fin_timeout|keepalive_(time|intvl|probes)|[rw]mem|' +
    'slow_start_after_idle|notsent_lowat)))$',
);
const APPARMOR_ANNOTATION = 'container.apparmor.security.beta.kubernetes.io/';

/**
 * Why the Pod Security Standard `baseline` rejects a pod, or the pods of a template. A new cluster has no API server to
 * ask. It lists only what every release rejects, so the API server may find more.
 */
export function baselineViolations(pod: unknown): readonly string[] {
  const spec = below(pod, 'spec');
  const containers = ['initContainers', 'containers'].flatMap((list) => itemsOf(below(spec, list)));
  const contexts = [spec, ...containers].map((each) => below(each, 'securityContext'));
  const set = (...path: readonly string[]): readonly unknown[] => contexts.map((each) => below(each, ...path));
  const annotations = below(pod, 'metadata', 'annotations');
  const profiles = Object.entries(isMap(annotations) ? annotations : {}).flatMap(([key, value]) =>
    key.startsWith(APPARMOR_ANNOTATION) ? [value] : [],
  );
  const ports = containers.flatMap((container) => itemsOf(below(container, 'ports')));
  const capabilities = set('capabilities', 'add').flatMap(itemsOf).map(textOf);
  const sysctls = itemsOf(below(spec, 'securityContext', 'sysctls')).map((each) => textOf(below(each, 'name')));
  const isBroken = {
    'host namespaces': ['hostNetwork', 'hostPID', 'hostIPC'].some((key) => below(spec, key) === true),
    'hostPath volumes': itemsOf(below(spec, 'volumes')).some((volume) => isMap(below(volume, 'hostPath'))),
    hostPort: ports.some((port) => (below(port, 'hostPort') ?? 0) !== 0),
    privileged: set('privileged').includes(true),
    'non-default capabilities': capabilities.some((name) => !CAPABILITIES.includes(name)),
    'forbidden sysctls': sysctls.some((name) => !SYSCTLS.test(name)),
    'forbidden AppArmor profile':
      set('appArmorProfile', 'type').includes('Unconfined') || profiles.includes('unconfined'),
    seccompProfile: set('seccompProfile', 'type').includes('Unconfined'),
    seLinuxOptions: set('seLinuxOptions').some(isOwnLabel),
  };
  return Object.entries(isBroken).flatMap(([reason, is]) => (is ? [reason] : []));
}

function isOwnLabel(options: unknown): boolean {
  const [type = '', user, role] = ['type', 'user', 'role'].map((key) => textOf(below(options, key)));
  return !SELINUX_TYPES.includes(type) || user !== '' || role !== '';
}
