import { command } from '../../shell/quote.ts';

/** Units that kubewright installs. */
const OWN_UNITS = ['containerd.service', 'kubelet.service', 'kubewright-api-proxy.service'];

/**
 * Programs that kubewright installs in `/usr/local/bin`.
 * `/usr/local/sbin` comes first in the PATH of services and scripts.
 */
const OWN_PROGRAMS = [
  'containerd',
  'containerd-shim-runc-v2',
  'crictl',
  'ctr',
  'etcdctl',
  'kubeadm',
  'kubectl',
  'kubelet',
  'runc',
];

/**
 * Units of other Kubernetes installations or parts of them, as patterns of `case`.
 * Docker and containerd are found by their programs.
 */
const OTHER_UNITS = [
  'k3s*',
  'rke2*',
  'k0s*',
  'snap.microk8s*',
  'snap.k8s*',
  'minikube*',
  'crio.service',
  'cri-docker.*',
  'kube-*.service',
  'kubelet-*.service',
  'etcd*.service',
  'flanneld.service',
  'calico*.service',
  'cilium*.service',
  'weave*.service',
  'rancher*.service',
];

/** Modules that containers and their networks load. */
const MODULES =
  'overlay|overlayfs|br_netfilter|br-netfilter|bridge|veth|vxlan|nf_conntrack|' +
  'nf_nat|nf_tables|ip_tables|iptable_nat|iptable_filter|xt_[a-zA-Z]+';

const SYSCTLS = 'net.ipv4.ip_forward|net.ipv4.conf.(all|default).forwarding|net.bridge.bridge-nf-call-iptables';

/** Files that kubewright writes, and directories that it fills. */
const OWN_FILES = [
  '/etc/hosts',
  '/etc/crictl.yaml',
  '/etc/containerd/config.toml',
  '/etc/modules-load.d/kubewright.conf',
  '/etc/sysctl.d/90-kubewright.conf',
];
const OWN_DIRECTORIES = [
  '/etc/containerd',
  '/etc/cni/net.d',
  '/etc/kubernetes',
  '/etc/systemd/system',
  '/opt/cni/bin',
  '/usr/local/bin',
  '/var/lib/containerd',
  '/var/lib/kubelet',
];

/** Directories that must be empty when kubeadm starts. */
const WANTED_EMPTY = ['/var/lib/etcd', '/etc/kubernetes/manifests'];

/**
 * `kw_settings FILE`: the settings of a unit file or an environment file. Values may contain credentials. It therefore
 * prints only the names of variables, except those with flags of the kubelet.
 * Of other settings it prints the first word of the value.
 */
const SETTINGS = `kw_settings() {
  awk -v f="$1" '
    /^[ \\t]*[#;]/ { next }
    match($0, /KUBELET_[A-Z_]+=/) { print "variable|" f "|" substr($0, RSTART) }
    /^[ \\t]*[A-Z][A-Za-z]*[ \\t]*=/ {
      key = $0; sub(/^[ \\t]*/, "", key); sub(/[ \\t]*=.*/, "", key)
      value = $0; sub(/^[^=]*=[ \\t]*/, "", value)
      if (key != "Environment") { sub(/[ \\t].*/, " ...", value); print "unitset|" f "|" key "=" value; next }
      gsub(/["\\047]/, " ", value); n = split(value, word, " ")
      if (n == 0) print "unitset|" f "|Environment="
      for (i = 1; i <= n; i++) if (word[i] ~ /^[A-Za-z_][A-Za-z0-9_]*=/) { sub(/=.*/, "", word[i]); \
print "unitset|" f "|Environment=" word[i] }
    }' "$1"
}`;

/**
 * systemd does not show drop-ins of a unit that has no file yet. The script therefore looks in systemd's directories.
 */
const UNIT_FILES = `for d in $(systemctl show -p UnitPath --value); do \
for u in ${command(...OWN_UNITS)}; do for f in "$d/$u" "$d/$u.d"/*.conf; do
  if [ -L "$f" ] || [ -f "$f" ]; then
    printf 'unitfile|%s|%s|%s\\n' "$u" "$f" "$(readlink "$f")"; [ ! -f "$f" ] || kw_settings "$f"; fi
done; done; done`;

/** Lines in `DIRECTORY/*.conf`, in all directories from which systemd reads configuration. */
const linesIn = (kind: string, directory: string, pattern: string): string =>
  'for d in /etc /run /usr/local/lib /usr/lib; do ' +
  `grep -EHs '^[[:space:]]*${pattern}' "$d/${directory}"/*.conf; done | sed 's/^/${kind}|/'`;

/** Shell that prints the lines that `parseLeftovers` reads. It changes nothing. */
export const LEFTOVERS = [
  SETTINGS,
  UNIT_FILES,
  `for f in /etc/default/kubelet /etc/sysconfig/kubelet; do [ ! -f "$f" ] || kw_settings "$f"; done`,
  `systemctl show-environment | sed -nE 's/^([a-z]+_proxy|[A-Z]+_PROXY)=.*/environment|\\1/p'`,
  `for f in ${command(...OWN_PROGRAMS)}; do [ ! -e "/usr/local/sbin/$f" ] || echo "shadow|/usr/local/sbin/$f"; done`,
  'for f in /etc/systemd/system/*.wants/*; do ' +
    `case \${f##*/} in ${OTHER_UNITS.join(' | ')}) [ ! -e "$f" ] || echo "boot|\${f##*/}" ;; esac; done`,
  linesIn('sysctl', 'sysctl.d', `-?(${SYSCTLS.replaceAll('.', '[./]')})[[:space:]]*=`),
  linesIn('modprobe', 'modprobe.d', `(install|blacklist)[[:space:]]+(${MODULES})([[:space:]]|$)`),
  `ip -d -o link show type vxlan | awk '{ n = $2; sub(/[:@].*/, "", n); ` +
    `for (i = 3; i < NF; i++) if ($i == "dstport") print "vxlan|" n "|" $(i + 1) }'`,
  `for d in ${command(...WANTED_EMPTY)}; do [ ! -d "$d" ] || [ -n "$(find "$d/" -mindepth 1 ! -type d | ` +
    `head -n 1)" ] || find "$d/" -mindepth 1 -maxdepth 1 | head -n 20 | sed 's/^/empty|/'; done`,
  `for f in ${command(...OWN_FILES)}; do [ ! -d "$f" ] || echo "obstacle|$f|a directory"; done`,
  `for f in ${command(...OWN_DIRECTORIES)}; do [ ! -e "$f" ] || [ -d "$f" ] || echo "obstacle|$f|a file"; done`,
  `command -v lsattr >/dev/null && lsattr -d ${command(...OWN_FILES, ...OWN_DIRECTORIES)} 2>/dev/null | ` +
    `awk '$1 ~ /i/ { print "obstacle|" $2 "|immutable" }'`,
].join('\n');
