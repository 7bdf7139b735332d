# Every plan and every verification runs this on every member, so it uses the shell's own commands where it can.
KUBELET_CONFIG=
KUBELET_DROP_IN=
RUNTIME_DROP_IN=
. "$USER_AND_LINKS"
echo "clock|${kw_now:-0}."
kubelet_data=/var/lib/kubelet; resolver=/etc/resolv.conf
[ ! -f "$KUBELET_DROP_IN" ] || while read -r line; do
  case $line in ExecStart=*--root-dir=*) line=${line#*--root-dir=}; kubelet_data=${line%% *} ;; esac
done < "$KUBELET_DROP_IN"
[ ! -f "$KUBELET_CONFIG" ] || while read -r key value _; do
  [ "$key" != resolvConf: ] || { value=${value#\"}; resolver=${value%\"}; }
done < "$KUBELET_CONFIG"
kw_nameservers() {
  [ ! -f "$1" ] || while read -r key value _ || [ -n "$key" ]; do
    [ "$key" != nameserver ] || printf ' %s' "$value"
  done < "$1"
}
printf 'nameserver|'; kw_nameservers "$resolver"; echo

runtime_data=/var/lib/containerd
for f in /etc/containerd/config.toml "$RUNTIME_DROP_IN"; do
  [ ! -f "$f" ] || while read -r key _ value; do
    case $key in '['*) break ;; root) value=${value#?}; runtime_data=${value%?} ;; esac
  done < "$f"
done
set -- "$kubelet_data" "$runtime_data" /var/lib/etcd/member
stat -f -c 'room|%f|%a|%b|%d|%c|%n' "$@"
for f in "$@" /run /var/log/pods; do [ ! -d "$f" ] || [ -w "$f" ] || echo "readonly|$f"; done

for f in ipv4/ip_forward bridge/bridge-nf-call-iptables; do
  [ -f "/proc/sys/net/$f" ] && read -r value < "/proc/sys/net/$f"
  [ ! -f "/proc/sys/net/$f" ] || [ "$value" != 0 ] || echo "off|net.${f%/*}.${f#*/}"
done

# The default route comes first. Without one in the main table, only the kernel knows whether another table has it.
has_default=
while read -r link target _; do
  [ "$target" != 00000000 ] || has_default=yes
  [ "$link" != flannel.1 ] || { echo 'flannel|routes'; break; }
done < /proc/net/route
[ -n "$has_default" ] || { . "$ROUTES"
}
[ ! -s /run/flannel/subnet.env ] || echo 'flannel|subnet'
[ -s /opt/cni/bin/flannel ] || echo 'flannel|no-plugin'
[ -s /etc/cni/net.d/10-flannel.conflist ] || echo 'flannel|no-config'
f=/sys/class/net/flannel.1/address
[ ! -f $f ] || { read -r value < $f; echo "flannelmac|$value"; }

# Field 22 of `stat` is the start of a process, in hundredths of a second since the boot (proc(5)).
for p in /proc/[0-9]*; do
  read -r name < "$p/comm" || continue
  case $name in kube-proxy | flanneld) ;; *) continue ;; esac
  # shellcheck disable=SC3013
  [ "$p/ns/net" -ef /proc/1/ns/net ] || continue
  read -r _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ value _ < "$p/stat"
  read -r line _ < /proc/uptime; echo "${name#kube-}start|$line|$value"
done

# A pod keeps the resolver file that the node had at its creation. Its hosts file shows which process belongs to it.
for f in /var/log/pods/kube-system_coredns-*; do
  hosts=$kubelet_data/pods/${f##*_}/etc-hosts
  { [ -d "$f/coredns" ] && [ -f "$hosts" ]; } || continue
  printf 'dnspod|'
  while read -r address name; do case "$address $name" in *.*' coredns-'*) printf %s "$address" ;; esac; done < "$hosts"
  for p in /proc/[0-9]*; do
    # shellcheck disable=SC3013
    if [ "$p/root/etc/hosts" -ef "$hosts" ]; then kw_nameservers "$p/root/etc/resolv.conf"; break; fi
  done
  echo
done
. "$PACKET_FILTER"
