import { KUBELET_CONF, KUBERNETES_DIR } from '../kubernetes-paths.ts';
import { CONFIG_DIR, STORE_DIR } from '../../shell/remote-paths.ts';
import { command } from '../../shell/quote.ts';
import { LEFTOVERS } from './leftover-script.ts';
import { HAS_NFTABLES, PACKET_FILTER } from './packet-filter.ts';
import { KERNEL_FEATURE_NAMES } from './kernel-features.ts';
import { IS_FIREWALLD_ACTIVE, IS_UFW_ACTIVE } from '../../shell/firewall-shell.ts';
import { IPV6_ROUTES } from './ipv6-routes.ts';
import { FIRST_BOOT } from './first-boot.ts';
import { POD_RESOLVER } from '../probes/resolver.ts';

/** kubewright's first step writes this file on every machine. */
const PREPARED = `${CONFIG_DIR}/api-proxy.cfg`;

/**
 * Directories in which kubewright and its programs write. Every machine has the first ones.
 * The others may have their own file system.
 */
const PLACES = [
  '/etc',
  '/opt',
  '/run',
  '/usr/local',
  '/var/lib',
  '/etc/cni',
  '/etc/containerd',
  '/etc/kubernetes',
  '/etc/systemd/system',
  '/opt/cni',
  '/opt/cni/bin',
  '/usr/local/bin',
  '/usr/local/lib',
  '/var/log',
  '/var/lib/containerd',
  '/var/lib/etcd',
  '/var/lib/kubelet',
  '/var/lib/kubewright',
];

/** All mount points are printed once, at the end. The last line for a mount point counts. */
const PLACE = `for f in ${command(...PLACES)}; do [ ! -d "$f" ] || printf 'place|%s|%s\n\
' "$f" "$(df -Pk "$f" | awk -v w="$([ -w "$f" ] && echo yes)" 'NR == 2 { print $4 "|" $6 "|" w "|" $2 }')"; done
awk '{ print "mount|" $2 "|" $3 "," $4 }' /proc/self/mounts`;

/**
 * If the kernel has no module directory, a built-in feature is visible only by its own traces. Otherwise it is unknown.
 */
const KERNEL_FEATURES = `for m in ${command(...KERNEL_FEATURE_NAMES)}; do
  k=/lib/modules/$(uname -r); r=no; [ -d "$k" ] || r=unknown
  case $m in
    overlay) grep -qw overlay /proc/filesystems && r=yes ;;
    br_netfilter) [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && r=yes ;;
    nf_conntrack) [ -e /proc/sys/net/netfilter/nf_conntrack_max ] && r=yes ;;
  esac
  { [ -d /sys/module/$m ] || grep -qsF "/$m.ko" "$k/modules.builtin" \
|| { [ "$(cat /proc/sys/kernel/modules_disabled)" != 1 ] && modprobe -nq $m; }; } && r=yes
  printf 'feature|%s|%s\\n' $m $r
done`;

/** Paths where packages and other installers put runtimes and kubelets. kubewright's are links in `/usr/local/bin`. */
const PROGRAMS = [
  '/usr/bin/containerd',
  '/usr/bin/dockerd',
  '/usr/bin/crio',
  '/usr/bin/kubelet',
  '/usr/bin/kubeadm',
  '/usr/local/bin/k3s',
  '/usr/local/bin/k0s',
  '/usr/local/bin/rke2',
  '/snap/bin/microk8s',
];

/** Queries only parts that the kernel has already loaded, because a look must not load modules. */
const FIREWALLS = [
  `${IS_FIREWALLD_ACTIVE} && echo 'firewall|firewalld.service'`,
  `${IS_UFW_ACTIVE} && echo 'firewall|ufw.service'`,
  `${HAS_NFTABLES} && nft list chains 2>/dev/null | awk '/^table/{t=$2" "$3} /chain/{c=$2} /hook ` +
    `(input|forward).*policy drop/{print "firewall|chain "c" of nftables table "t}'`,
  'while read -r t; do [ "$t" = filter ] && command -v iptables-legacy >/dev/null && iptables-legacy -S | ' +
    `awk '/^-P (INPUT|FORWARD) DROP/{print "firewall|chain "$2" of iptables"}'; done < /proc/net/ip_tables_names`,
].join('\n');

/** A containerd from its release archive, with its configuration. kubewright's own program is a link into its store. */
const OWN_RUNTIME = `f=/usr/local/bin/containerd; c=/etc/containerd/config.toml
if [ -e $f ] && [ -s $c ]; then case $(readlink $f) in ${STORE_DIR}/*) ;; *) printf 'runtime|%s\\n' $f $c ;; esac; fi`;

const CLOUD_INIT =
  "grep -HEs '^[[:space:]]*manage_etc_hosts:' /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg " +
  "/var/lib/cloud/instance/vendor*cloud-config.txt /var/lib/cloud/instance/cloud-config.txt | sed 's/^/cloudinit|/'";

/** It starts no process. */
export const USER_AND_LINKS = [
  'while read -r key _ effective _; do [ "$key" != Uid: ] || echo "user|$effective"; done < /proc/self/status',
  'for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || ' +
    `{ mtu=; read -r mtu < "$i/mtu"; printf 'link|%s|%s\\n' "\${i##*/}" "$mtu"; }; done`,
  `[ -e ${PREPARED} ] && echo 'prepared|yes'`,
].join('\n');

// Not %3N: the date of uutils 0.8 (Ubuntu 26.04) ignores that width.
// In a look, the section `platform` has read the clock.
const ALWAYS = `echo "clock|\${kw_clock:-$(date +%s.%N)}"\n${USER_AND_LINKS}`;

/**
 * Synced writes of the same size as etcd's, as in its documentation with fio.
 * There are a few series, and the best one shows the speed of the disk.
 */
const SYNCED = { bytes: 2300, writes: 20, series: [1, 2, 3], seconds: 1 } as const;

/** If a series has not finished in time, each of its writes took longer than this on average. */
export const SLOWEST_SYNCED_MS = (SYNCED.seconds * 1000) / SYNCED.writes;

/**
 * Writes into a file in /var/log, which a check may change, if that is on the same disk as etcd's data. The file loses
 * its name before the first write. It therefore leaves nothing behind, unless the script is killed just before that.
 * If a series takes too long (124), it is the last and has no number. A series that fails has no line.
 */
const DISK = `d=/var/lib; [ -d /var/lib/etcd ] && d=/var/lib/etcd; f=/var/log/.kubewright-$$
if [ "$(stat -Lc %d $d)" = "$(stat -Lc %d /var/log)" ] && ( set -C; : > "$f" ) 2>/dev/null; then
  ( exec 9<> "$f"; rm -f "$f"; for i in ${SYNCED.series.join(' ')}; do
    t=$(timeout ${SYNCED.seconds} dd if=/dev/zero of=/dev/fd/9 \
bs=${SYNCED.bytes} count=${SYNCED.writes} oflag=dsync conv=notrunc 2>&1)
    case $? in 0) printf '%s\\n' "$t" \
| awk -F', ' '/copied/{print "synced|" $(NF-1)*1000/${SYNCED.writes}}' ;; 124) echo 'synced|'; break ;; esac
  done )
  rm -f "$f"
fi`;

/**
 * Every socket on which a program listens, with the control group of its process. The last line shows that `ss` exists.
 */
export const LISTENERS =
  `command -v ss >/dev/null && { s=$(ss -Hlntup); printf '%s\\n' "$s" | sed 's/^/socket|/'; ` +
  `for p in $(printf '%s\\n' "$s" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u); do ` +
  `printf 'unit|%s|%s\\n' "$p" "$(tail -n 1 /proc/$p/cgroup)"; done; echo 'sockets|complete'; }`;

export const ROUTES = [
  `ip -4 -o route show table all | sed -E '/^(local|broadcast|multicast|anycast) /d; s/^/route|/'`,
  `ip -4 rule show | sed -nE '/lookup (local|main|default)$/!s/^/rule|/p'`,
  // Asks the kernel which route it would use, from any table. This sends no packet.
  // The address is reserved for documentation (RFC 5737).
  `ip -4 route get 198.51.100.1 >/dev/null 2>&1 || echo 'outbound|no'`,
].join('\n');

/** Questions that disturb no running node. */
export const OF_ANY_MACHINE = [
  `[ -d /run/systemd/system ] && echo 'systemd|yes'`,
  `command -v apt-get >/dev/null && echo 'manager|apt'`,
  `command -v dnf >/dev/null && echo 'manager|dnf'`,
  LISTENERS,
  ROUTES,
  IPV6_ROUTES,
  PLACE,
  `printf 'controllers|%s\\n' "$(cat /sys/fs/cgroup/cgroup.controllers)"`,
  KERNEL_FEATURES,
  `find /etc/cni/net.d ${KUBERNETES_DIR} /var/lib/etcd/ ! -type d 2>/dev/null | head -n 50 | sed 's/^/remain|/'`,
  `for f in ${command(...PROGRAMS)}; do [ -e "$f" ] && printf 'program|%s\\n' "$f"; done`,
  FIREWALLS,
  LEFTOVERS,
  `printf 'selinux|%s\\n' "$(cat /sys/fs/selinux/enforce 2>/dev/null)"`,
  `! systemctl is-active -q fapolicyd.service || echo 'fapolicyd|yes'`,
  'for u in nm-cloud-setup.service nm-cloud-setup.timer; do ' +
    '[ "$(systemctl is-enabled "$u")" != enabled ] || echo "cloudsetup|$u"; done',
  OWN_RUNTIME,
  // A container would show the vendor of its host.
  "systemd-detect-virt -qc || sed 's/^/vendor|/' /sys/class/dmi/id/sys_vendor 2>/dev/null",
  `sed -n 's/^hosts:[[:space:]]*/sources|/p' /etc/nsswitch.conf`,
  CLOUD_INIT,
].join('\n');

const OF_FRESH_MACHINES = [FIRST_BOOT, DISK, OF_ANY_MACHINE, PACKET_FILTER, POD_RESOLVER].join('\n');

/** `audit --fix` gives the proxy to nodes of other tools too. Their kubelet is no link. */
const IS_OWN_NODE = `[ -e ${PREPARED} ] && [ -e ${KUBELET_CONF} ] && [ -L /usr/local/bin/kubelet ]`;

/**
 * Shell that prints the lines `KIND|...` that `parsePreflight` reads. It changes nothing, leaves nothing behind, and
 * asks only nameservers. If kubewright has already made the machine a node, the shell asks only for facts that are
 * compared with other machines. Such a machine is never new.
 */
export const PREFLIGHT = `${ALWAYS}\n${IS_OWN_NODE} || (\n${OF_FRESH_MACHINES}\n)`;
