import { BACKUP_DIR, LEDGER, SALT, STATE_DIR } from './remote-paths.ts';
import { MACHINE_STATE_SHELL } from './machine-shell.ts';
import { shellFile } from './shell-file.ts';

/** Trees that ledgers of 0.1.0 lack. A new tree belongs here, so that running clusters record it too. */
const LATER_TREES = ['/var/log/kubernetes'] as const;

/**
 * Directories that kubeadm, the kubelet, containerd and CNI plugins fill. The ledger records how much they contained
 * before the first change to the machine. If one was absent or empty, everything in it later belongs to the cluster.
 */
export const CLUSTER_TREES = [
  '/etc/cni',
  '/etc/kubernetes',
  '/opt/cni',
  '/opt/containerd',
  '/usr/libexec/kubernetes',
  '/usr/local/lib/kubewright',
  '/var/lib/cni',
  '/var/lib/containerd',
  '/var/lib/etcd',
  '/var/lib/kubelet',
  '/var/log/containers',
  ...LATER_TREES,
  '/var/log/pods',
  '/run/containerd',
  '/run/flannel',
  '/run/nri',
] as const;

/** CA of the cluster that the machine belongs to. */
export const AUTHORITY_FILE = '/etc/kubernetes/pki/ca.crt';

/** Directories that pods create if a machine lacks them. Other software writes there too. */
const CLUSTER_DIRECTORIES = ['/lib/modules'];

/** The kernel sets the second to the opposite of the first whenever that changes. Hardened machines have both at 0. */
export const IP_FORWARD = '/proc/sys/net/ipv4/ip_forward';
export const ACCEPT_REDIRECTS = '/proc/sys/net/ipv4/conf/all/accept_redirects';

/** Kernel settings that the kubelet, kube-proxy and network plugins change by themselves. */
const CLUSTER_SYSCTLS = [
  'kernel/keys/root_maxbytes',
  'kernel/keys/root_maxkeys',
  'kernel/panic',
  'kernel/panic_on_oops',
  'vm/overcommit_memory',
  'vm/panic_on_oom',
  'net/ipv4/conf/all/route_localnet',
  'net/ipv4/ip_forward',
  'net/ipv6/conf/all/forwarding',
  'net/bridge/bridge-nf-call-iptables',
  'net/netfilter/nf_conntrack_acct',
  'net/netfilter/nf_conntrack_max',
  'net/netfilter/nf_conntrack_tcp_timeout_close_wait',
  'net/netfilter/nf_conntrack_tcp_timeout_established',
].map((name) => `/proc/sys/${name}`);

/** Names of chains that kube-proxy, the kubelet, flannel, Cilium, Calico and CNI plugins make. */
export const CLUSTER_CHAINS = '((KUBE|FLANNEL|CNI)-[A-Za-z0-9-]+|(OLD_)?CILIUM_[A-Za-z0-9_]+|cali-[A-Za-z0-9_.-]+)';

/** With nftables, kube-proxy, Calico and flannel share their tables with nobody. */
export const UNSHARED_TABLES = '(ip|ip6|arp)/(kube-proxy|calico-arp|calico|flannel-ipv[46])';

/** Tables of nftables that these programs make, or that iptables makes for them, as `FAMILY/NAME`. */
export const CLUSTER_TABLES = `((ip|ip6)/(filter|nat|mangle|raw|security)|${UNSHARED_TABLES})`;

/**
 * Network interfaces that kube-proxy, CNI plugins and the DNS cache make, as a pattern of `case`.
 * Interfaces of pods disappear with the pods.
 */
export const CLUSTER_LINKS =
  'cni0 | flannel.* | flannel-v6.* | kube-ipvs0 | cilium_* | ' +
  'lxc_health | vxlan.calico | vxlan-v6.calico | bpfin.cali | bpfout.cali | wireguard.cali | wg-v6.cali | nodelocaldns';

/** containerd's directory of running tasks, as `NAMESPACE/ID`, and its socket. */
export const TASKS_DIR = '/run/containerd/io.containerd.runtime.v2.task';
export const RUNTIME_SOCKET = '/run/containerd/containerd.sock';

export const CONTAINERS_SHELL = shellFile('shell/containers.sh', { values: { TASKS_DIR, RUNTIME_SOCKET } });

/**
 * - `kw_filters`: packet filter programs of this machine, as prefixes of `-save` and `-restore`.
 *   It reads legacy tables only if the kernel has some, because reading would create them.
 * - `kw_chains`, `kw_tables`: names, separated by blanks.
 * - `kw_unit_state UNIT`: whether the unit starts at boot, and whether it runs or tries to.
 * - `kw_sealed FILE`: a digest with this machine's salt.
 *   Without the salt, a short secret could be guessed from its digest.
 */
export const STATE_SHELL = `
${MACHINE_STATE_SHELL}
kw_filters() {
  for family in iptables ip6tables; do
    command -v $family-nft-save > /dev/null && printf '%s-nft\\n' $family
    names=/proc/net/ip_tables_names; [ $family = iptables ] || names=/proc/net/ip6_tables_names
    grep -qs . $names && command -v $family-legacy-save > /dev/null && printf '%s-legacy\\n' $family
  done
  :
}
kw_chains() { for filter in $(kw_filters); do \
$filter-save 2>/dev/null | sed -nE 's/^:(${CLUSTER_CHAINS}) .*/\\1/p'; done | sort -u | tr '\\n' ' '; }
kw_unit_state() {
  enabled=disabled; if [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]; then enabled=enabled; fi
  case $(systemctl is-active "$1" 2>/dev/null) in active | activating | reloading) printf '%s active' $enabled ;;
    *) printf '%s inactive' $enabled ;; esac
}
kw_sealed() { cat ${SALT} "$1" | sha256sum | cut -d' ' -f1; }
kw_tables() { command -v nft > /dev/null && nft list tables 2>/dev/null | awk '{printf "%s/%s ", $2, $3}'; }`.trim();

export const LEDGER_SHELL = shellFile('shell/ledger.sh', {
  values: {
    SALT,
    BACKUP_DIR,
    LEDGER,
    STATE_DIR,
    CLUSTER_TREES: CLUSTER_TREES.join(' '),
    CLUSTER_DIRECTORIES: CLUSTER_DIRECTORIES.join(' '),
    CLUSTER_SYSCTLS: [...CLUSTER_SYSCTLS, ACCEPT_REDIRECTS].join(' '),
    AUTHORITY_FILE,
    LATER_TREES: LATER_TREES.join(' '),
  },
  shell: { STATE_SHELL },
});
