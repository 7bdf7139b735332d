CLUSTER_CA=/etc/kubernetes/pki/ca.crt
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
now=$(date +%s)
since=$(($(stat -c %Y "$CLUSTER_CA" 2> /dev/null || echo 0) + 180))
[ "$since" -gt $((now - 604800)) ] || since=$((now - 604800))
{
  find /etc/systemd /etc/sysctl.* /etc/modprobe.d /etc/modules-load.d /etc/containerd /etc/cni /etc/default \
    /etc/sysconfig /etc/iptables /etc/nftables.conf /etc/resolv.conf /etc/nsswitch.conf /etc/environment \
    /etc/kubernetes/manifests /var/lib/kubelet/config.yaml -type f -size -256k -exec cksum {} + |
    sed -E 's/^([0-9]+) [0-9]+ (.*)/file|\2|\1/'
  systemctl list-units --type=service --state=running --plain --no-legend |
    awk '$1 !~ /@|^kubewright-/ { print "service|" $1 "|" }'
  dpkg-query -W -f 'package|${Package}|${Version}\n' || rpm -qa --qf 'package|%{NAME}|%{VERSION}-%{RELEASE}\n'
  echo "kernel|release|$(uname -r)"
  grep -H '' /proc/sys/net/ipv4/conf/all/rp_filter /proc/sys/net/ipv4/ip_local_port_range /proc/sys/kernel/pid_max \
    /proc/sys/fs/inotify/max_user_* | sed 's,^/proc/sys/,kernel setting|,; s,:,|,; y,/\t,. ,'
  awk '$2 !~ /^\/(proc|sys|dev|run|snap)(\/|$)|\/(pods|plugins)\// {
    print "mount|" $2 "|" $3 " " substr($4, 1, 2) ($4 ~ /noexec/ ? " noexec" : "") }' /proc/self/mounts
  ip -o link | awk '{ sub(/[:@].*/, "", $2) } $2 !~ /^(veth|cali|lxc)/ {
    print "link|" $2 "|" ($3 ~ /[<,]UP/ ? "up" : "down") ", MTU " $5 }'
  { OTHER_CHAINS='^(((KUBE|FLANNEL|CNI)-[A-Za-z0-9-]+|(OLD_)?CILIUM_[A-Za-z0-9_]+|cali-[A-Za-z0-9_.-]+)|DOCKER.*|cali-.*|CILIUM_.*|WEAVE.*)$'
MOST_LINES=400
kw_nft_seconds=$((4 * ${KW_FACTOR:-1}))
kw_ruleset() {
  parts=ruleset
  all=$(exec timeout "$kw_nft_seconds" nft list chains) || return
  [ "${#all}" -lt 30000 ] || parts=$(printf '%s\n' "$all" | awk -v others="$OTHER_CHAINS" '
    function add(part) { parts = parts " " part
      if (++count > 30 || part !~ /^[a-z]+,[a-z0-9]+(,[A-Za-z][A-Za-z0-9_.-]*)+$/) is_whole = 1 }
    /^table / { table = $2 "," $3; if ($3 != "nat" && $3 != "kube-proxy") add("table," table) }
    /^\tchain / && table ~ /^(ip|inet),nat$/ && $2 !~ others { add("chain," table "," $2) }
    END { print is_whole ? "ruleset" : "sets maps" parts }')
  IFS=. read -r began _ < /proc/uptime
  for part in $parts; do
    IFS=. read -r now _ < /proc/uptime
    [ $((now - began)) -le $((2 * kw_nft_seconds)) ] || return 124
    IFS=,; set -- $part; unset IFS
    timeout "$kw_nft_seconds" nft -a -t list "$@" || return
  done
}
if { read -r k < /proc/sys/kernel/osrelease; k=/lib/modules/$k; [ -d /sys/module/nf_tables ] || [ ! -d "$k" ] || grep -qsF /nf_tables.ko "$k/modules.builtin"; } && command -v nft >/dev/null; then
  { kw_ruleset || printf '\nunread|%s\n' $?; } 2>/dev/null |
  awk -v others="$OTHER_CHAINS" -v most="$MOST_LINES" '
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
    if (sets && ("nft --version" | getline) > 0) print "nft|" substr($2, 2) }'
fi
kw_saved_chains() {
  "$2" | awk -v kind="$1" -v others="$OTHER_CHAINS" -v most="$MOST_LINES" '
  /^\*/ { table = $1 }
  /^:KUBE-PROXY-CANARY/ { print "proxy|read" }
  table == "*nat" && /-j KUBE-SERVICES/ { print "proxy|rules" }
  table != "*filter" { next }
  /^:/ && substr($1, 2) !~ others { policies[substr($1, 2)] = tolower($2) }
  $1 == "-A" && $2 in policies { if (++lines > most) delete policies[$2]; else print "packet|" kind " filter " $2 "|" $0 }
  END { for (name in policies) {
    print "chain|" kind " filter " name "|" (policies[name] == "-" ? "" : tolower(name)) "|" policies[name] } }'
}
if [ -e /proc/net/ip_tables_names ] && read -r _ < /proc/net/ip_tables_names &&
  command -v iptables-legacy-save > /dev/null
then kw_saved_chains legacy iptables-legacy-save; fi
if ! command -v nft > /dev/null && [ -e /etc/kubernetes/kubelet.conf ]; then kw_saved_chains nft iptables-nft-save; fi
  } | awk -F'|' '$1 == "unread" { print } $1 == "chain" { policy[$2] = $4 } $1 == "packet" { rules[$2]++ }
    END { for (name in policy)
    print "firewall chain|" name "|" rules[name] + 0 " rules" (policy[name] == "drop" ? ", policy drop" : "") }'
  {
    find /etc /usr/local/bin /usr/local/sbin /opt/cni/bin /var/lib/kubelet/config.yaml \
      /var/lib/kubelet/kubeadm-flags.env -xdev ! -type d -newermt "@$since" ! -name '.*' ! -name '*cache*' \
      ! -name '*flannel*' -printf '%T@|file|%p\n'
    find /var/lib/dpkg/info -name '*.list' -printf '%T@|package|%f\n' | sed 's/\.list$//; s/:[a-z0-9]*$//'
    rpm -qa --qf '%{INSTALLTIME}|package|%{NAME}\n'
  } | sort -rn | awk -F'|' -v now="$now" -v since="$since" '$1 > since && ++n[$2] <= 20 {
    printf "changed|%d|%s|%s\n", now - $1, $2, $3 }'
} 2> /dev/null | head -n 10000
echo 'inventory|complete'
