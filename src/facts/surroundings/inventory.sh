# Prints `KIND|NAME|VALUE` for what a machine has, and `changed|SECONDS|KIND|NAME` for what has changed since its join.
# It prints the content of no file.
CLUSTER_CA=
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
now=$(date +%s)
# A join writes files for some minutes, and flannel at each start. Changes of more than a week ago explain little.
since=$(($(stat -c %Y "$CLUSTER_CA" 2> /dev/null || echo 0) + 180))
[ "$since" -gt $((now - 604800)) ] || since=$((now - 604800))
{
  find /etc/systemd /etc/sysctl.* /etc/modprobe.d /etc/modules-load.d /etc/containerd /etc/cni /etc/default \
    /etc/sysconfig /etc/iptables /etc/nftables.conf /etc/resolv.conf /etc/nsswitch.conf /etc/environment \
    /etc/kubernetes/manifests /var/lib/kubelet/config.yaml -type f -size -256k -exec cksum {} + |
    sed -E 's/^([0-9]+) [0-9]+ (.*)/file|\2|\1/'
  systemctl list-units --type=service --state=running --plain --no-legend |
    awk '$1 !~ /@|^kubewright-/ { print "service|" $1 "|" }'
  # shellcheck disable=SC2016
  dpkg-query -W -f 'package|${Package}|${Version}\n' || rpm -qa --qf 'package|%{NAME}|%{VERSION}-%{RELEASE}\n'
  echo "kernel|release|$(uname -r)"
  grep -H '' /proc/sys/net/ipv4/conf/all/rp_filter /proc/sys/net/ipv4/ip_local_port_range /proc/sys/kernel/pid_max \
    /proc/sys/fs/inotify/max_user_* | sed 's,^/proc/sys/,kernel setting|,; s,:,|,; y,/\t,. ,'
  awk '$2 !~ /^\/(proc|sys|dev|run|snap)(\/|$)|\/(pods|plugins)\// {
    print "mount|" $2 "|" $3 " " substr($4, 1, 2) ($4 ~ /noexec/ ? " noexec" : "") }' /proc/self/mounts
  ip -o link | awk '{ sub(/[:@].*/, "", $2) } $2 !~ /^(veth|cali|lxc)/ {
    print "link|" $2 "|" ($3 ~ /[<,]UP/ ? "up" : "down") ", MTU " $5 }'
  { . "$PACKET_FILTER"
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
