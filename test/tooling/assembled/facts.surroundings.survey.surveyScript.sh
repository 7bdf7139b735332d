export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$
for left in /run/kubewright/read.*; do
  case ${left##*.} in
    '*') ;;
    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;
  esac
done
kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }
trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1

( ( perl -e 'use strict; use Socket;
my ($seconds, @targets) = @ARGV; @targets = map { [split /:/] } @targets;
my (%outcome, %socket, %heard, %asked_at, $has_upstream); my $id = 1 + int rand 65000;
socket(my $raw, PF_INET, SOCK_RAW, 1) or exit;
sub ask {
  my ($i) = @_; my ($kind, $address, $what) = @{$targets[$i]};
  my $to = pack_sockaddr_in(53, inet_aton($address));
  if ($kind eq "ping") {
    my $rest = pack("nn", $id, $i) . "\0" x ($what - 28);
    my $sum = 0x800 + $id + $i; $sum = ($sum & 0xffff) + ($sum >> 16);
    return send($raw, pack("nn", 0x800, ~$sum & 0xffff) . $rest, MSG_DONTWAIT, $to);
  }
  if (!$socket{$i}) { socket($socket{$i}, PF_INET, SOCK_DGRAM, 0); connect($socket{$i}, $to); }
  $what =~ s/^\*/kubewright-$id-$asked_at{$i}/;
  my $name = join "", map { pack "C/a*", $_ } split /\./, $what;
  send($socket{$i}, pack("n6", $id, $kind eq "alive" ? 0 : 0x100, 1, 0, 0, 0) . $name . pack("xnn", 1, 1), MSG_DONTWAIT);
}
sub damaged {
  open(my $file, "<", "/proc/net/snmp") or return 0;
  my ($names, $values) = map { [split] } grep { /^Udp:/ } <$file>;
  my %counters; @counters{@$names} = @$values; $counters{InCsumErrors} || 0;
}
my ($end, $damaged) = (time + $seconds, damaged());
while (1) {
  my @open = grep { !$outcome{$_} && ($has_upstream || $targets[$_][0] ne "relay") } 0 .. $#targets;
  if (!@open || time > $end) { $outcome{$_} = "no" for @open; last; }
  for (@open) { next if $asked_at{$_} == time; $asked_at{$_} = time; ask($_); }
  my $ready = ""; vec($ready, fileno $_, 1) = 1 for $raw, map { $socket{$_} || () } @open;
  select($ready, undef, undef, 0.2);
  for (1 .. 500) {
    last if !defined recv($raw, my $bytes, 100, MSG_DONTWAIT);
    my $from = inet_ntoa(substr $bytes, 12, 4);
    my ($type, $of, $i) = unpack "Cxxxnn", substr $bytes, 4 * (ord($bytes) & 15);
    $heard{$from} = 1 if $type == 8;
    $outcome{$i} = "yes" if $type == 0 && $of == $id && $i <= $#targets && $targets[$i][1] eq $from;
  }
  for my $i (grep { $socket{$_} && vec($ready, fileno $socket{$_}, 1) } @open) {
    recv($socket{$i}, my $bytes, 512, MSG_DONTWAIT);
    $outcome{$i} = length($bytes) > 3 && ((unpack("xxxC", $bytes) & 15) != 2 || $targets[$i][0] eq "alive") ? "yes" : "no";
    delete $outcome{$i} if $targets[$i][0] eq "relay" && $outcome{$i} eq "no";
    next if $has_upstream || $targets[$i][0] ne "upstream" || $outcome{$i} ne "yes";
    $has_upstream = 1; $end = time + $seconds;
  }
}
print join(":", @{$targets[$_]}), "|$outcome{$_}\n" for keys %outcome;
print "heard:$_->[1]|yes\n" for grep { delete $heard{$_->[1]} } @targets;
print "counted:InCsumErrors|yes\n" if damaged() > $damaged;' $((3 * ${KW_FACTOR:-1})) ping:10.0.0.11:64 dns:10.0.0.11:kubernetes.default.svc.cluster.local
) > "$d/pings" 2> "$d/pings.error" </dev/null; echo $? > "$d/pings.exit" ) &
( ( export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
command -v perl >/dev/null || { echo 'missing|perl'; exit 0; }
perl -e 'use strict; use Errno; use Socket; use IO::Select;
my ($seconds, $mtu, @targets) = @ARGV;
my ($writing, $reading) = (IO::Select->new, IO::Select->new);
my (%index, %outcome, %size, %sockets); my $large = $mtu - 28;
my $names = sub { $_[0] == Errno::ECONNREFUSED ? "refused"
  : ($_[0] == Errno::EHOSTUNREACH || $_[0] == Errno::ENETUNREACH) ? "unreachable" : "silent" };
for my $i (0 .. $#targets) {
  my ($protocol, $address, $port) = split /:/, $targets[$i];
  my $is_tcp = $protocol eq "tcp";
  socket(my $socket, PF_INET, $is_tcp ? SOCK_STREAM : SOCK_DGRAM, 0) or next;
  $index{$socket} = $i; $outcome{$i} = "silent"; $sockets{$i} = $socket; $socket->blocking(0);
  if ($is_tcp) { setsockopt($socket, SOL_SOCKET, SO_LINGER, pack("ii", 1, 0)); }
  else { setsockopt($socket, 0, 10, pack("i", 2)); $size{$i} = "no"; }
  my $ok = connect($socket, pack_sockaddr_in($port, inet_aton($address)));
  if (!$is_tcp) { $reading->add($socket); next; }
  if ($ok || $!{EINPROGRESS}) { $writing->add($socket); } else { $outcome{$i} = $names->($! + 0); }
}
my ($end, $again) = (time + $seconds, 0);
while (time < $end && ($writing->count || $reading->count)) {
  if (time >= $again) {
    $again = time + 1;
    for my $socket ($reading->handles) {
      for my $bytes ("small", "large" . ("x" x ($large - 5))) {
        next if defined send($socket, $bytes, 0) || !$!{ECONNREFUSED} || $outcome{$index{$socket}} eq "open";
        $outcome{$index{$socket}} = "refused"; $reading->remove($socket); last;
      }
    }
  }
  my ($can_read, $can_write) = IO::Select->select($reading, $writing, undef, 0.1);
  for my $socket (@{$can_write || []}) {
    my $error = unpack "i", getsockopt($socket, SOL_SOCKET, SO_ERROR);
    $outcome{$index{$socket}} = $error ? $names->($error) : "open";
    $writing->remove($socket); close $socket;
  }
  for my $socket (@{$can_read || []}) {
    my ($i, $bytes) = ($index{$socket}, "");
    if (!defined recv($socket, $bytes, 64, 0)) { if ($outcome{$i} ne "open") { $outcome{$i} = $names->($! + 0);
      $reading->remove($socket); } next; }
    $outcome{$i} = "open"; $size{$i} = "yes" if $bytes =~ /^large/;
    $reading->remove($socket) if $size{$i} eq "yes";
  }
}
for my $i (sort { $a <=> $b } keys %outcome) {
  print "port|$i|$outcome{$i}\n";
  print "size|$i|$mtu|$size{$i}\n" if exists $size{$i} && $outcome{$i} eq "open";
}
print "complete\n";' $((4 * ${KW_FACTOR:-1})) 0 tcp:10.0.0.11:443
) > "$d/dials" 2> "$d/dials.error" </dev/null; echo $? > "$d/dials.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'set -- 10.0.0.11
after() { awk -v key="$1" '\''{ for (i = 1; i < NF; i++) if ($i == key) { print $(i + 1); exit } }'\''; }
for address; do
  if ! route=$(ip -4 -o route get "$address" 2>&1); then
    case $route in *'\''is unreachable'\'' | *'\''No route to host'\'' | *'\''Permission denied'\'' | *'\''Invalid argument'\'')
      echo "$address|none" ;;
    esac
    continue
  fi
  case $route in '\''local '\''*) echo "$address|local"; continue ;; esac
  link=$(echo "$route" | after dev); gateway=$(echo "$route" | after via); remote=
  if ip -d -o link show dev "$link" | grep -q '\'' vxlan id '\'' && entries=$(bridge fdb show dev "$link"); then
    mac=$(ip -4 neigh show to "${gateway:-$address}" dev "$link" | after lladdr)
    remote=$(echo "$entries" | grep "^${mac:-none} " | after dst); remote=${remote:-none}
  fi
  echo "$address|link|$link|$gateway|$remote"
done'
) > "$d/hops" 2> "$d/hops.error" </dev/null; echo $? > "$d/hops.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'if [ -e /etc/kubernetes/kubelet.conf ]; then
KUBELET_CONFIG=/var/lib/kubelet/config.yaml
KUBELET_DROP_IN=/etc/systemd/system/kubelet.service.d/10-kubeadm.conf
RUNTIME_DROP_IN=/etc/containerd/conf.d/10-kubewright.toml
while read -r key _ effective _; do [ "$key" != Uid: ] || echo "user|$effective"; done < /proc/self/status
for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || { mtu=; read -r mtu < "$i/mtu"; printf '\''link|%s|%s\n'\'' "${i##*/}" "$mtu"; }; done
[ -e /etc/kubewright/api-proxy.cfg ] && echo '\''prepared|yes'\''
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
    [ "$key" != nameserver ] || printf '\'' %s'\'' "$value"
  done < "$1"
}
printf '\''nameserver|'\''; kw_nameservers "$resolver"; echo

runtime_data=/var/lib/containerd
for f in /etc/containerd/config.toml "$RUNTIME_DROP_IN"; do
  [ ! -f "$f" ] || while read -r key _ value; do
    case $key in '\''['\''*) break ;; root) value=${value#?}; runtime_data=${value%?} ;; esac
  done < "$f"
done
set -- "$kubelet_data" "$runtime_data" /var/lib/etcd/member
stat -f -c '\''room|%f|%a|%b|%d|%c|%n'\'' "$@"
for f in "$@" /run /var/log/pods; do [ ! -d "$f" ] || [ -w "$f" ] || echo "readonly|$f"; done

for f in ipv4/ip_forward bridge/bridge-nf-call-iptables; do
  [ -f "/proc/sys/net/$f" ] && read -r value < "/proc/sys/net/$f"
  [ ! -f "/proc/sys/net/$f" ] || [ "$value" != 0 ] || echo "off|net.${f%/*}.${f#*/}"
done

has_default=
while read -r link target _; do
  [ "$target" != 00000000 ] || has_default=yes
  [ "$link" != flannel.1 ] || { echo '\''flannel|routes'\''; break; }
done < /proc/net/route
[ -n "$has_default" ] || { ip -4 -o route show table all | sed -E '\''/^(local|broadcast|multicast|anycast) /d; s/^/route|/'\''
ip -4 rule show | sed -nE '\''/lookup (local|main|default)$/!s/^/rule|/p'\''
ip -4 route get 198.51.100.1 >/dev/null 2>&1 || echo '\''outbound|no'\''
}
[ ! -s /run/flannel/subnet.env ] || echo '\''flannel|subnet'\''
[ -s /opt/cni/bin/flannel ] || echo '\''flannel|no-plugin'\''
[ -s /etc/cni/net.d/10-flannel.conflist ] || echo '\''flannel|no-config'\''
f=/sys/class/net/flannel.1/address
[ ! -f $f ] || { read -r value < $f; echo "flannelmac|$value"; }

for p in /proc/[0-9]*; do
  read -r name < "$p/comm" || continue
  case $name in kube-proxy | flanneld) ;; *) continue ;; esac
  [ "$p/ns/net" -ef /proc/1/ns/net ] || continue
  read -r _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ value _ < "$p/stat"
  read -r line _ < /proc/uptime; echo "${name#kube-}start|$line|$value"
done

for f in /var/log/pods/kube-system_coredns-*; do
  hosts=$kubelet_data/pods/${f##*_}/etc-hosts
  { [ -d "$f/coredns" ] && [ -f "$hosts" ]; } || continue
  printf '\''dnspod|'\''
  while read -r address name; do case "$address $name" in *.*'\'' coredns-'\''*) printf %s "$address" ;; esac; done < "$hosts"
  for p in /proc/[0-9]*; do
    if [ "$p/root/etc/hosts" -ef "$hosts" ]; then kw_nameservers "$p/root/etc/resolv.conf"; break; fi
  done
  echo
done
OTHER_CHAINS='\''^(((KUBE|FLANNEL|CNI)-[A-Za-z0-9-]+|(OLD_)?CILIUM_[A-Za-z0-9_]+|cali-[A-Za-z0-9_.-]+)|DOCKER.*|cali-.*|CILIUM_.*|WEAVE.*)$'\''
MOST_LINES=400
kw_nft_seconds=$((4 * ${KW_FACTOR:-1}))
kw_ruleset() {
  parts=ruleset
  all=$(exec timeout "$kw_nft_seconds" nft list chains) || return
  [ "${#all}" -lt 30000 ] || parts=$(printf '\''%s\n'\'' "$all" | awk -v others="$OTHER_CHAINS" '\''
    function add(part) { parts = parts " " part
      if (++count > 30 || part !~ /^[a-z]+,[a-z0-9]+(,[A-Za-z][A-Za-z0-9_.-]*)+$/) is_whole = 1 }
    /^table / { table = $2 "," $3; if ($3 != "nat" && $3 != "kube-proxy") add("table," table) }
    /^\tchain / && table ~ /^(ip|inet),nat$/ && $2 !~ others { add("chain," table "," $2) }
    END { print is_whole ? "ruleset" : "sets maps" parts }'\'')
  IFS=. read -r began _ < /proc/uptime
  for part in $parts; do
    IFS=. read -r now _ < /proc/uptime
    [ $((now - began)) -le $((2 * kw_nft_seconds)) ] || return 124
    IFS=,; set -- $part; unset IFS
    timeout "$kw_nft_seconds" nft -a -t list "$@" || return
  done
}
if { read -r k < /proc/sys/kernel/osrelease; k=/lib/modules/$k; [ -d /sys/module/nf_tables ] || [ ! -d "$k" ] || grep -qsF /nf_tables.ko "$k/modules.builtin"; } && command -v nft >/dev/null; then
  { kw_ruleset || printf '\''\nunread|%s\n'\'' $?; } 2>/dev/null |
  awk -v others="$OTHER_CHAINS" -v most="$MOST_LINES" '\''
  /^unread\|/ { print; is_cut = 1; next }
  /^table / { table = $2 " " $3; is_ip = $2 == "ip" || $2 == "inet"; chains = set = "" }
  /^\tflags .*dormant/ { is_ip = 0 }
  $0 == "}" { printf "%s", chains; next }
  table == "ip kube-proxy" || table == "ip nat" && /jump KUBE-SERVICES/ { has_rules = 1 }
  /^\t[a-z]/ { set = ($1 == "set" || $1 == "map") && table !~ / kube-proxy$/ ? table " " $2 : "" }
  set != "" && $1 == "type" && ($3 != "." || $(NF - 1) == ":") && !seen[set]++ && ++sets <= 5 { print "plainset|" set }
  /^\tchain / { name = table " " $2; is_inside = is_ip && $2 !~ others && table != "ip kube-proxy"
    hook = policy = rules = ""; n = 1; next }
  !is_inside || /^\t\t[\t}]/ { next }
  $1 == "type" { hook = $4; policy = /policy drop/ ? "drop" : "accept"; next }
  $1 == "}" { if (lines + n <= most) { lines += n; chains = chains "chain|" name "|" hook "|" policy rules "\n" }
    is_inside = 0; next }
  ++n <= most { sub(/^[ \t]+/, ""); rules = rules "\npacket|" name "|" $0 }
  END { if (table != "" && !is_cut) print "proxy|read"; if (has_rules) print "proxy|rules"
    if (sets && ("nft --version" | getline) > 0) print "nft|" substr($2, 2) }'\''
fi
kw_saved_chains() {
  "$2" | awk -v kind="$1" -v others="$OTHER_CHAINS" -v most="$MOST_LINES" '\''
  /^\*/ { table = $1 }
  /^:KUBE-PROXY-CANARY/ { print "proxy|read" }
  table == "*nat" && /-j KUBE-SERVICES/ { print "proxy|rules" }
  table != "*filter" { next }
  /^:/ && substr($1, 2) !~ others { policies[substr($1, 2)] = tolower($2) }
  $1 == "-A" && $2 in policies { if (++lines > most) delete policies[$2]; else print "packet|" kind " filter " $2 "|" $0 }
  END { for (name in policies) {
    print "chain|" kind " filter " name "|" (policies[name] == "-" ? "" : tolower(name)) "|" policies[name] } }'\''
}
if [ -e /proc/net/ip_tables_names ] && read -r _ < /proc/net/ip_tables_names &&
  command -v iptables-legacy-save > /dev/null
then kw_saved_chains legacy iptables-legacy-save; fi
if ! command -v nft > /dev/null && [ -e /etc/kubernetes/kubelet.conf ]; then kw_saved_chains nft iptables-nft-save; fi
echo '\''member|yes'\''
fi'
) > "$d/surroundings" 2> "$d/surroundings.error" </dev/null; echo $? > "$d/surroundings.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ -d /run/systemd/system ] && echo '\''systemd|yes'\''
command -v apt-get >/dev/null && echo '\''manager|apt'\''
command -v dnf >/dev/null && echo '\''manager|dnf'\''
command -v ss >/dev/null && { s=$(ss -Hlntup); printf '\''%s\n'\'' "$s" | sed '\''s/^/socket|/'\''; for p in $(printf '\''%s\n'\'' "$s" | grep -o '\''pid=[0-9]*'\'' | cut -d= -f2 | sort -u); do printf '\''unit|%s|%s\n'\'' "$p" "$(tail -n 1 /proc/$p/cgroup)"; done; echo '\''sockets|complete'\''; }
ip -4 -o route show table all | sed -E '\''/^(local|broadcast|multicast|anycast) /d; s/^/route|/'\''
ip -4 rule show | sed -nE '\''/lookup (local|main|default)$/!s/^/rule|/p'\''
ip -4 route get 198.51.100.1 >/dev/null 2>&1 || echo '\''outbound|no'\''
ip -6 -o route show table all 2>/dev/null | sed -nE '\''s/^((default|[0-9a-f]*:[0-9a-f:/]*) )/route6|\1/p'\''
grep -slx 1 /proc/sys/net/ipv6/conf/*/accept_ra | sed -E '\''s,.*/conf/(.*)/accept_ra,kernel-ra|\1,'\''
for f in /etc /opt /run /usr/local /var/lib /etc/cni /etc/containerd /etc/kubernetes /etc/systemd/system /opt/cni /opt/cni/bin /usr/local/bin /usr/local/lib /var/log /var/lib/containerd /var/lib/etcd /var/lib/kubelet /var/lib/kubewright; do [ ! -d "$f" ] || printf '\''place|%s|%s
'\'' "$f" "$(df -Pk "$f" | awk -v w="$([ -w "$f" ] && echo yes)" '\''NR == 2 { print $4 "|" $6 "|" w "|" $2 }'\'')"; done
awk '\''{ print "mount|" $2 "|" $3 "," $4 }'\'' /proc/self/mounts
printf '\''controllers|%s\n'\'' "$(cat /sys/fs/cgroup/cgroup.controllers)"
for m in overlay br_netfilter nf_conntrack vxlan nft_compat xt_comment ip_set xt_set cls_bpf sch_ingress xt_socket xt_TPROXY xt_CT xt_mark ipt_rpfilter; do
  k=/lib/modules/$(uname -r); r=no; [ -d "$k" ] || r=unknown
  case $m in
    overlay) grep -qw overlay /proc/filesystems && r=yes ;;
    br_netfilter) [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && r=yes ;;
    nf_conntrack) [ -e /proc/sys/net/netfilter/nf_conntrack_max ] && r=yes ;;
  esac
  { [ -d /sys/module/$m ] || grep -qsF "/$m.ko" "$k/modules.builtin" || { [ "$(cat /proc/sys/kernel/modules_disabled)" != 1 ] && modprobe -nq $m; }; } && r=yes
  printf '\''feature|%s|%s\n'\'' $m $r
done
find /etc/cni/net.d /etc/kubernetes /var/lib/etcd/ ! -type d 2>/dev/null | head -n 50 | sed '\''s/^/remain|/'\''
for f in /usr/bin/containerd /usr/bin/dockerd /usr/bin/crio /usr/bin/kubelet /usr/bin/kubeadm /usr/local/bin/k3s /usr/local/bin/k0s /usr/local/bin/rke2 /snap/bin/microk8s; do [ -e "$f" ] && printf '\''program|%s\n'\'' "$f"; done
systemctl is-active -q firewalld.service && echo '\''firewall|firewalld.service'\''
{ grep -qsiE '\''^ENABLED=["'\''"'\''"'\'']?yes'\'' /etc/ufw/ufw.conf && { systemctl is-active -q ufw.service || iptables -S ufw-user-input > /dev/null 2>&1; }; } && echo '\''firewall|ufw.service'\''
{ read -r k < /proc/sys/kernel/osrelease; k=/lib/modules/$k; [ -d /sys/module/nf_tables ] || [ ! -d "$k" ] || grep -qsF /nf_tables.ko "$k/modules.builtin"; } && command -v nft >/dev/null && nft list chains 2>/dev/null | awk '\''/^table/{t=$2" "$3} /chain/{c=$2} /hook (input|forward).*policy drop/{print "firewall|chain "c" of nftables table "t}'\''
while read -r t; do [ "$t" = filter ] && command -v iptables-legacy >/dev/null && iptables-legacy -S | awk '\''/^-P (INPUT|FORWARD) DROP/{print "firewall|chain "$2" of iptables"}'\''; done < /proc/net/ip_tables_names
kw_settings() {
  awk -v f="$1" '\''
    /^[ \t]*[#;]/ { next }
    match($0, /KUBELET_[A-Z_]+=/) { print "variable|" f "|" substr($0, RSTART) }
    /^[ \t]*[A-Z][A-Za-z]*[ \t]*=/ {
      key = $0; sub(/^[ \t]*/, "", key); sub(/[ \t]*=.*/, "", key)
      value = $0; sub(/^[^=]*=[ \t]*/, "", value)
      if (key != "Environment") { sub(/[ \t].*/, " ...", value); print "unitset|" f "|" key "=" value; next }
      gsub(/["\047]/, " ", value); n = split(value, word, " ")
      if (n == 0) print "unitset|" f "|Environment="
      for (i = 1; i <= n; i++) if (word[i] ~ /^[A-Za-z_][A-Za-z0-9_]*=/) { sub(/=.*/, "", word[i]); print "unitset|" f "|Environment=" word[i] }
    }'\'' "$1"
}
for d in $(systemctl show -p UnitPath --value); do for u in containerd.service kubelet.service kubewright-api-proxy.service; do for f in "$d/$u" "$d/$u.d"/*.conf; do
  if [ -L "$f" ] || [ -f "$f" ]; then
    printf '\''unitfile|%s|%s|%s\n'\'' "$u" "$f" "$(readlink "$f")"; [ ! -f "$f" ] || kw_settings "$f"; fi
done; done; done
for f in /etc/default/kubelet /etc/sysconfig/kubelet; do [ ! -f "$f" ] || kw_settings "$f"; done
systemctl show-environment | sed -nE '\''s/^([a-z]+_proxy|[A-Z]+_PROXY)=.*/environment|\1/p'\''
for f in containerd containerd-shim-runc-v2 crictl ctr etcdctl kubeadm kubectl kubelet runc; do [ ! -e "/usr/local/sbin/$f" ] || echo "shadow|/usr/local/sbin/$f"; done
for f in /etc/systemd/system/*.wants/*; do case ${f##*/} in k3s* | rke2* | k0s* | snap.microk8s* | snap.k8s* | minikube* | crio.service | cri-docker.* | kube-*.service | kubelet-*.service | etcd*.service | flanneld.service | calico*.service | cilium*.service | weave*.service | rancher*.service) [ ! -e "$f" ] || echo "boot|${f##*/}" ;; esac; done
for d in /etc /run /usr/local/lib /usr/lib; do grep -EHs '\''^[[:space:]]*-?(net[./]ipv4[./]ip_forward|net[./]ipv4[./]conf[./](all|default)[./]forwarding|net[./]bridge[./]bridge-nf-call-iptables)[[:space:]]*='\'' "$d/sysctl.d"/*.conf; done | sed '\''s/^/sysctl|/'\''
for d in /etc /run /usr/local/lib /usr/lib; do grep -EHs '\''^[[:space:]]*(install|blacklist)[[:space:]]+(overlay|overlayfs|br_netfilter|br-netfilter|bridge|veth|vxlan|nf_conntrack|nf_nat|nf_tables|ip_tables|iptable_nat|iptable_filter|xt_[a-zA-Z]+)([[:space:]]|$)'\'' "$d/modprobe.d"/*.conf; done | sed '\''s/^/modprobe|/'\''
ip -d -o link show type vxlan | awk '\''{ n = $2; sub(/[:@].*/, "", n); for (i = 3; i < NF; i++) if ($i == "dstport") print "vxlan|" n "|" $(i + 1) }'\''
for d in /var/lib/etcd /etc/kubernetes/manifests; do [ ! -d "$d" ] || [ -n "$(find "$d/" -mindepth 1 ! -type d | head -n 1)" ] || find "$d/" -mindepth 1 -maxdepth 1 | head -n 20 | sed '\''s/^/empty|/'\''; done
for f in /etc/hosts /etc/crictl.yaml /etc/containerd/config.toml /etc/modules-load.d/kubewright.conf /etc/sysctl.d/90-kubewright.conf; do [ ! -d "$f" ] || echo "obstacle|$f|a directory"; done
for f in /etc/containerd /etc/cni/net.d /etc/kubernetes /etc/systemd/system /opt/cni/bin /usr/local/bin /var/lib/containerd /var/lib/kubelet; do [ ! -e "$f" ] || [ -d "$f" ] || echo "obstacle|$f|a file"; done
command -v lsattr >/dev/null && lsattr -d /etc/hosts /etc/crictl.yaml /etc/containerd/config.toml /etc/modules-load.d/kubewright.conf /etc/sysctl.d/90-kubewright.conf /etc/containerd /etc/cni/net.d /etc/kubernetes /etc/systemd/system /opt/cni/bin /usr/local/bin /var/lib/containerd /var/lib/kubelet 2>/dev/null | awk '\''$1 ~ /i/ { print "obstacle|" $2 "|immutable" }'\''
printf '\''selinux|%s\n'\'' "$(cat /sys/fs/selinux/enforce 2>/dev/null)"
! systemctl is-active -q fapolicyd.service || echo '\''fapolicyd|yes'\''
for u in nm-cloud-setup.service nm-cloud-setup.timer; do [ "$(systemctl is-enabled "$u")" != enabled ] || echo "cloudsetup|$u"; done
f=/usr/local/bin/containerd; c=/etc/containerd/config.toml
if [ -e $f ] && [ -s $c ]; then case $(readlink $f) in /usr/local/lib/kubewright/store/*) ;; *) printf '\''runtime|%s\n'\'' $f $c ;; esac; fi
systemd-detect-virt -qc || sed '\''s/^/vendor|/'\'' /sys/class/dmi/id/sys_vendor 2>/dev/null
sed -n '\''s/^hosts:[[:space:]]*/sources|/p'\'' /etc/nsswitch.conf
grep -HEs '\''^[[:space:]]*manage_etc_hosts:'\'' /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg /var/lib/cloud/instance/vendor*cloud-config.txt /var/lib/cloud/instance/cloud-config.txt | sed '\''s/^/cloudinit|/'\''
{ resolved=
if [ -e /run/systemd/resolve/resolv.conf ] && systemctl is-active -q systemd-resolved 2>/dev/null; then
  resolved=active
  if ! [ /etc/resolv.conf -ef /run/systemd/resolve/resolv.conf ] && grep -Eqs '\''^[[:space:]]*nameserver[[:space:]]+[0-9]+\.'\'' /etc/resolv.conf &&
    ! grep -Eq '\''^[[:space:]]*nameserver[[:space:]]+(127\.|::1)'\'' /etc/resolv.conf; then resolved=bypassed; fi
fi
r=/etc/resolv.conf; [ "$resolved" != active ] || r=/run/systemd/resolve/resolv.conf
sed -En '\''s/^[[:space:]]*nameserver[[:space:]]+/nameserver|/p'\'' "$r"
( set -f; read -r name < /proc/sys/kernel/random/uuid
  for domain in $(sed -En '\''s/[#;].*//; s/^(search|domain)[[:space:]]//p'\'' "$r" | tail -n 1); do
    [ "$domain" != . ] || continue
    { timeout 2 getent -s dns ahostsv4 "$name.${domain%.}." > /dev/null && printf '\''wildcard|%s\n'\'' "$domain"; } &
  done; wait )
} | grep '\''^wildcard|'\''
:'
) > "$d/machine" 2> "$d/machine.error" </dev/null; echo $? > "$d/machine.exit" ) &
wait

wait
printf '{'
for f in pings dials hops surroundings machine; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in pings dials hops surroundings machine; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
