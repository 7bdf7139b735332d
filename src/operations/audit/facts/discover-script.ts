import { FOREIGN_PROCESS_SHELL } from '../../../shell/pod-processes.ts';
import { KUBELET_CONFIG, MANIFESTS_DIR } from '../../../facts/kubernetes-paths.ts';
import { PRINT_MANIFESTS } from '../../../facts/probes/manifests.ts';
import { TEXT_LIMIT_BYTES, sectionScript, type ScriptSection } from '../../../facts/section-script.ts';
import { WATCHED_PROGRAMS } from '../../../facts/machine/programs.ts';
import { machineSections } from '../../../facts/machine/running-machine.ts';

/** Files that deployment tools leave behind. The audit reports which exist. */
const MARKS = [
  '/etc/kubewright',
  '/etc/kubernetes/kubeadm-config.yaml',
  '/etc/kubernetes/kubescheduler-config.yaml',
  '/etc/kubeone',
  '/etc/kubernetes/kubeone',
  '/etc/kubekey',
  '/etc/rancher/k3s',
  '/etc/rancher/rke2',
];

/**
 * Finds the same paths as `machine/kubelet-files.ts`, on the machine, which saves a round trip.
 * `arg PID NAME`: the last value of `--NAME=V` or `--NAME V`.
 */
const KUBELET = `arg() { tr '\\0' '\\n' < "/proc/$1/cmdline" 2>/dev/null | awk -v f="--$2" 'index($0, \
f "=") == 1 { v = substr($0, length(f) + 2) } take { v = $0; take = 0 } $0 == f { take = 1 } END { print v }'; }
field() { head -c ${TEXT_LIMIT_BYTES} "$1" 2>/dev/null | sed -n \
's/^["{ ]*staticPodPath"\\{0,1\\}[[:space:]]*:[[:space:]]*//p' | head -n 1 | tr -d "\\"'," | sed 's/[[:space:]]*$//'; }
${FOREIGN_PROCESS_SHELL}
config='' dir=''
for p in /proc/[0-9]*; do
  read -r n < $p/comm 2>/dev/null || continue
  [ "$n" = kubelet ] && [ $p/ns/net -ef /proc/1/ns/net ] && ! kw_foreign $p || continue
  config=$(arg "\${p#/proc/}" config); dir=$(arg "\${p#/proc/}" pod-manifest-path)
  break
done
[ -n "$config" ] || config=${KUBELET_CONFIG}
[ -n "$dir" ] || dir=$(field "$config")
[ -n "$dir" ] || dir=${MANIFESTS_DIR}`;

const PRINT_CONFIG =
  `[ -f "$config" ] && printf '%s|%s|%s\\n' "$config" "$(stat -L -c %s "$config")" "$(head ` +
  `-c ${TEXT_LIMIT_BYTES} "$config" | base64 -w0)"`;

/** Units of the components' processes, and the usual names for components that do not run. */
const UNITS =
  "systemctl show --no-pager -p Id,EnvironmentFiles,IPAddressAllow $({ printf '%s\\n' kubelet.service " +
  "etcd.service containerd.service; sed -n 's#.*/\\([^/]*\\.service\\)$#\\1#p' /proc/[0-9]*/cgroup 2>/dev/null | " +
  "grep -E '^(kubelet|etcd|containerd|crio|docker)'; } | sort -u) 2>/dev/null";

const sections: readonly ScriptSection[] = [
  ...machineSections(WATCHED_PROGRAMS, { hasEnvironment: true }),
  { name: 'container', shell: 'systemd-detect-virt --container' },
  { name: 'kubelet', shell: PRINT_CONFIG },
  { name: 'manifests', shell: PRINT_MANIFESTS },
  { name: 'units', shell: UNITS },
  { name: 'marks', shell: `for f in ${MARKS.join(' ')}; do [ -e "$f" ] && echo "$f"; done` },
];

/** The first look at a machine: its identity, its processes and their arguments. It changes nothing. */
export function discoverScript(): string {
  return sectionScript(sections, `{ ${KUBELET}\n} 2>/dev/null`);
}
