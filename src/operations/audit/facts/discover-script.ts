import { FOREIGN_PROCESS_SHELL } from '../../../shell/pod-processes.ts';
import { KUBELET_CONFIG, MANIFESTS_DIR } from '../../../facts/kubernetes-paths.ts';
import { PRINT_MANIFESTS } from '../../../facts/probes/manifests.ts';
import { apart, packedScript } from '../../../facts/observe/packed-sections.ts';
import { awkEachLine, awkForEach } from '../../../facts/probes/awk-program.ts';
import { TEXT_LIMIT_BYTES } from '../../../facts/section-script.ts';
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

/** Reads one argument a line, and prints `config:VALUE` and `dir:VALUE`, with the last value of each flag. */
const PATH_FLAGS = `awk '{ flag = $0; sub(/=.*/, "", flag); value[before] = $0; before = $0 }
flag != $0 { value[flag] = substr($0, length(flag) + 2) }
END { print "config:" value["--config"]; print "dir:" value["--pod-manifest-path"] }'`;

const STATIC_POD_PATH = awkForEach(
  awkEachLine(
    TEXT_LIMIT_BYTES,
    String.raw`if (!sub(/^["{ ]*staticPodPath"?[ \t]*:[ \t]*/, "", line)) continue
  gsub(/["',]/, "", line); sub(/[ \t\r]+$/, "", line); print line; break`,
  ),
);

/** Sets `$config` and `$dir` to the same paths as `machine/kubelet-files.ts`, which saves a round trip. */
const KUBELET = `${FOREIGN_PROCESS_SHELL}
config='' dir=''
for p in /proc/[0-9]*; do
  read -r n < $p/comm || continue
  [ "$n" = kubelet ] && [ $p/ns/net -ef /proc/1/ns/net ] && ! kw_foreign $p || continue
  flags=$(tr '\\0' '\\n' < $p/cmdline | ${PATH_FLAGS})
  config=\${flags%%'\n'dir:*}; config=\${config#config:}; dir=\${flags#*'\n'dir:}
  break
done
[ -n "$config" ] || config=${KUBELET_CONFIG}
[ -n "$dir" ] || [ ! -f "$config" ] || { set -- "$config"; dir=$(${STATIC_POD_PATH}); }
[ -n "$dir" ] || dir=${MANIFESTS_DIR}`;

const PRINT_CONFIG =
  `[ -f "$config" ] && printf '%s|%s|%s\\n' "$config" "$(stat -L -c %s "$config")" "$(head ` +
  `-c ${TEXT_LIMIT_BYTES} "$config" | base64 -w0)"`;

/** Units of the components' processes, and the usual names for components that do not run. */
const UNITS = String.raw`systemctl show --no-pager -p Id,EnvironmentFiles,IPAddressAllow $({
  printf '%s\n' kubelet.service etcd.service containerd.service
  exec sed -En 's#.*/((kubelet|etcd|containerd|crio|docker)[^/]*\.service)$#\1#p' /proc/[0-9]*/cgroup
} | sort -u)`;

/** containerd finds runc in the PATH of units. */
const RUNC_VERSION =
  'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin timeout -s KILL 20 runc --version';

/** The first look at a machine: its identity, its processes and their arguments. It changes nothing. */
export function discoverScript(): string {
  return packedScript([
    // If the processes cannot be read, the audit still has the manifests.
    ...machineSections(WATCHED_PROGRAMS, { hasEnvironment: true }).map(
      ({ name, shell }) => [name, name === 'processes' ? apart(shell) : shell] as const,
    ),
    ['container', 'systemd-detect-virt --container'],
    ['kubelet', `${KUBELET}\n${PRINT_CONFIG}`],
    ['manifests', PRINT_MANIFESTS],
    ['units', UNITS],
    ['runc', RUNC_VERSION],
    ['marks', `for f in ${MARKS.join(' ')}; do [ -e "$f" ] && echo "$f"; done`],
  ]);
}
