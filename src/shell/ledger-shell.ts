import { command } from './quote.ts';
import { BACKUP_DIR, LEDGER, SALT, STATE_DIR } from './remote-paths.ts';
import { limit } from './time-limit.ts';
import { MACHINE_STATE_SHELL, STATE_SUBJECTS } from './machine-shell.ts';

/** Trees that ledgers of 0.1.0 lack. A new tree belongs here, so that running clusters record it too. */
const LATER_TREES = ['/var/log/kubernetes'] as const;

/**
 * Directories that kubeadm, the kubelet, containerd and CNI plugins fill. The ledger records how much they contained
 * before the first change to the machine. If one was absent or empty, everything in it later belongs to the cluster.
 */
export const CLUSTER_TREES = [
  ...[
    '/etc/cni',
    '/etc/kubernetes',
    '/opt/cni',
    '/opt/containerd',
    '/usr/libexec/kubernetes',
    '/usr/local/lib/kubewright',
  ],
  ...[
    '/var/lib/cni',
    '/var/lib/containerd',
    '/var/lib/etcd',
    '/var/lib/kubelet',
    '/var/log/containers',
    ...LATER_TREES,
    '/var/log/pods',
  ],
  ...['/run/containerd', '/run/flannel', '/run/nri'],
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
  ...[
    'kernel/keys/root_maxbytes',
    'kernel/keys/root_maxkeys',
    'kernel/panic',
    'kernel/panic_on_oops',
    'vm/overcommit_memory',
    'vm/panic_on_oom',
  ],
  ...[
    'net/ipv4/conf/all/route_localnet',
    'net/ipv4/ip_forward',
    'net/ipv6/conf/all/forwarding',
    'net/bridge/bridge-nf-call-iptables',
  ],
  ...[
    'net/netfilter/nf_conntrack_acct',
    'net/netfilter/nf_conntrack_max',
    'net/netfilter/nf_conntrack_tcp_timeout_close_wait',
    'net/netfilter/nf_conntrack_tcp_timeout_established',
  ],
].map((name) => `/proc/sys/${name}`);

/**
 * Entries of the ledger for network interfaces, and for chains and tables of the packet filter, that existed before.
 */
const LEDGER_LINKS = 'network interfaces';
const LEDGER_CHAINS = 'packet filter chains';
const LEDGER_TABLES = 'packet filter tables';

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

/**
 * - `kw_shims [NAMESPACES]`: shims of containerd that watch containers of Kubernetes, and of the namespaces in this
 *   pattern. It leaves out other pid namespaces: those belong to clusters in a container or a lab on this machine.
 * - `kw_contained`: processes of pods. The kubelet has its pods at the root of the control groups, or with v1 of each
 *   hierarchy. A kubelet in a container has them below that container's group.
 * - `kw_others`: containers in other namespaces of this containerd, as `NAMESPACE/ID`.
 *   Directories show the running ones. containerd lists the others, if it answers.
 * - `kw_inits NAMESPACE/ID...`: the first process of each.
 *   The control group shows whether the process number was reused.
 */
export const CONTAINERS_SHELL = `
kw_shims() {
  own=$(readlink /proc/self/ns/pid)
  for p in $(grep -laE "containerd-shim-[a-z0-9-]+[[:cntrl:]]-namespace[[:cntrl:]](k8s\\.io\${1:+|$1})[[:cntrl:]]" \
/proc/[0-9]*/cmdline 2>/dev/null); do
    p=\${p%/cmdline}
    [ "$(readlink "$p/ns/pid")" != "$own" ] || printf '%s ' "\${p##*/}"
  done
  :
}
kw_contained() { find /sys/fs/cgroup/kubepods* /sys/fs/cgroup/systemd/kubepods* \
-name cgroup.procs -exec cat {} + 2>/dev/null || :; }
kw_others() {
  {
    for task in ${TASKS_DIR}/*/*; do [ ! -d "$task" ] || printf '%s\\n' "\${task#${TASKS_DIR}/}"; done
    if [ -S ${RUNTIME_SOCKET} ] && command -v ctr > /dev/null; then
      for space in $(timeout ${limit(10)} ctr namespaces ls -q 2>/dev/null); do \
[ "$space" = k8s.io ] || timeout ${limit(10)} ctr -n "$space" containers ls -q 2>/dev/null | sed "s|^|$space/|"; done
    fi
  } | sed '/^k8s\\.io\\//d' | sort -u | tr '\\n' ' '
}
kw_inits() {
  for one; do
    pid=$(cat "${TASKS_DIR}/$one/init.pid" 2>/dev/null) || continue
    ! grep -qF "\${one#*/}" "/proc/$pid/cgroup" 2>/dev/null || printf '%s ' "$pid"
  done
}`.trim();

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

/**
 * Exists after the first new line of a script. Later lines skip the checks of the whole ledger, which start a dozen
 * processes. Only the CA may change within a script.
 */
const CHECKED = '"$KW_IN/ledger-checked"';

/**
 * The ledger is the only record of the machine before kubewright. It has one line for a path and content, and one copy
 * for a path, so it does not grow with runs. Each line is on the disk before the change that it describes.
 * - `kw_ledger PATH WHAT [SHA256]`: records that `reset` must undo this change. The line says what will be at the path.
 *   The first line for a path also says what was there. That is a file's digest, mode and owner, a link's target, a
 *   unit's state, or a kernel setting's value. The ledger keeps a copy of the old file. For a `secret`, it does so
 *   only with `$kw_keeps_secret`, and names the copy after its sealed digest.
 * - `kw_json TEXT`: sets `$json` to the text as it stands between the quotes of a line.
 * - `kw_seal FILE`: the digest to record for a secret.
 * - `kw_mkdir DIRECTORY`: makes a directory and its parents, and records each.
 * - `kw_ground`: starts the ledger with the contents of directories that a cluster fills, network interfaces, the
 *   packet filter and kernel settings.
 * - `kw_later_trees`: adds the trees that an earlier version did not record.
 *   A ledger without any tree gets none, because `reset` must still reject it.
 * - `kw_claim`: records the machine's cluster by its name (`KW_CLUSTER`) and, as soon as it exists, its CA.
 *   The last of these lines counts.
 */
export const LEDGER_SHELL = `
${STATE_SHELL}
kw_json() {
  case $1 in
    *[!A-Za-z0-9/._:@+\\ -]*) json=$(printf %s "$1" | tr '\\n\\t' '  ' | sed 's/[\\\\"]/\\\\&/g') ;;
    *) json=$1 ;;
  esac
}
kw_line() {
  kw_json "$1"; json_path=$json; kw_json "$6"
  printf '{"path":"%s","what":"%s","sha256":"%s","existed":%s,"backup":"%s","was":"%s","run":"%s"}\\n' \
"$json_path" "$2" "$3" "$4" "$5" "$json" "\${KW_RUN:-}"
}
kw_seal() {
  kw_ground
  [ -s ${SALT} ] || { (umask 077; head -c 32 /dev/urandom > ${SALT}.new)
    sync -d ${SALT}.new; mv -f ${SALT}.new ${SALT}; }
  kw_sealed "$1"
}
kw_keep() {
  backup=$2
  cp -p "$1" "${BACKUP_DIR}/$backup.new"; sync "${BACKUP_DIR}/$backup.new"
  mv -f "${BACKUP_DIR}/$backup.new" "${BACKUP_DIR}/$backup"
}
# Of a tree, which may be a link to one, in which nothing but directories lies: these.
kw_directories() {
  [ -z "$(find "$1/" -mindepth 1 ! -type d -print -o -name '*[[:space:]]*' -print | head -n 1)" ] || return 0
  find "$1/" -mindepth 1 -printf ' %m,%u:%g,%P'
}
kw_tree_line() {
  if [ -d "$1" ]; then kw_line "$1" tree '' true '' "$(find "$1/" -mindepth 1 \
| wc -l) $(stat -Lc '%a %U:%G' "$1")$(kw_directories "$1")"; else kw_line "$1" tree '' false '' ''; fi
}
kw_ground() {
  [ ! -e ${LEDGER} ] || return 0
  (
    umask 077; mkdir -p ${STATE_DIR} ${BACKUP_DIR}; chmod 0700 ${STATE_DIR}; rm -f ${CHECKED}
    {
      for tree in ${command(...CLUSTER_TREES)}; do kw_tree_line "$tree"; done
      for directory in ${command(...CLUSTER_DIRECTORIES)}; do \
[ -d "$directory" ] || kw_line "$directory" directory '' false '' ''; done
      for setting in ${command(...CLUSTER_SYSCTLS, ACCEPT_REDIRECTS)}; do \
[ ! -r "$setting" ] || kw_line "$setting" sysctl '' true '' "$(cat "$setting")"; done
      kw_line '${LEDGER_LINKS}' links '' true '' "$(ls /sys/class/net | tr '\\n' ' ')"
      kw_line '${LEDGER_CHAINS}' chains '' true '' "$(kw_chains)"
      kw_line '${LEDGER_TABLES}' tables '' true '' "$(kw_tables)"
    } > ${LEDGER}.new
    sync -d ${LEDGER}.new; mv -f ${LEDGER}.new ${LEDGER}
  )
}
kw_before() {
  case $2 in
    unit) was=$(kw_unit_state "$1"); existed=true ;;
    package | module) ;;
    ${STATE_SUBJECTS}) existed=true; was=$(kw_state "$2") ;;
    sysctl) if [ -r "$1" ]; then existed=true; was=$(cat "$1"); fi ;;
    *)
      if [ -L "$1" ]; then existed=true; was="link $(readlink "$1")"
      elif [ -f "$1" ]; then
        existed=true; was="file $(stat -c '%a %U:%G' "$1")"
        if [ "$2" != secret ]; then kw_keep "$1" "$(kw_sha "$1")"
        elif [ -n "\${kw_keeps_secret:-}" ]; then kw_keep "$1" "$(kw_seal "$1")"; fi
      elif [ -d "$1" ]; then existed=true; was=directory
      fi ;;
  esac
}
# A line that a power cut has halved tells of a change that was never made. \
An earlier version has ended such lines, so that only whole ones count.
kw_whole_lines() {
  [ -s ${LEDGER} ] && [ "$(tail -c 1 ${LEDGER} | wc -l)" = 0 ] || return 0
  (umask 077; sed '$d' ${LEDGER} > ${LEDGER}.new); sync -d ${LEDGER}.new; mv -f ${LEDGER}.new ${LEDGER}
}
kw_has() { grep -aF "$1" ${LEDGER} | grep -qa '"run":"[^"]*"}$'; }
kw_claim() {
  [ -n "\${KW_CLUSTER:-}" ] || return 0
  authority=; [ ! -f ${AUTHORITY_FILE} ] || authority=$(kw_sha ${AUTHORITY_FILE})
  kw_json "$KW_CLUSTER"; claim="{\\"path\\":\\"$json\\",\\"what\\":\\"cluster\\",\\"sha256\\":\\"$authority"
  case $(grep -a '"what":"cluster"' ${LEDGER} | tail -n 1) in "$claim"*) return 0 ;; esac
  kw_line "$KW_CLUSTER" cluster "$authority" false '' '' >> ${LEDGER}
  sync -d ${LEDGER}
}
kw_later_trees() {
  for later_tree in ${command(...LATER_TREES)}; do
    if ! grep -qaF "{\\"path\\":\\"$later_tree\\"," ${LEDGER} \
&& kw_has '"what":"tree"'; then kw_tree_line "$later_tree" >> ${LEDGER}; fi
  done
}
kw_ledger() {
  kw_ground
  [ -e ${CHECKED} ] || kw_whole_lines
  kw_json "$1"; line="{\\"path\\":\\"$json\\","
  is_known=; if grep -qaF "$line" ${LEDGER} && kw_has "$line"; then is_known=yes; fi
  if [ -n "$is_known" ] && kw_has "$line\\"what\\":\\"$2\\",\\"sha256\\":\\"\${3:-}\\""; then return 0; fi
  if [ ! -e ${CHECKED} ]; then kw_claim; kw_later_trees
    : > ${CHECKED}; elif [ -f ${AUTHORITY_FILE} ]; then kw_claim; fi
  existed=false; backup=; was=
  if [ -z "$is_known" ]; then kw_before "$1" "$2"; fi
  kw_line "$1" "$2" "\${3:-}" "$existed" "$backup" "$was" >> ${LEDGER}
  sync -d ${LEDGER}
}
kw_mkdir() {
  [ ! -d "$1/" ] || return 0
  kw_mkdir "$(dirname "$1")"
  kw_ledger "$1" directory
  mkdir -p "$1"
}`.trim();
