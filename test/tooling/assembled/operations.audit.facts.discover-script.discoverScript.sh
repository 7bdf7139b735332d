export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
printf '{'
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
# identity
for f in /proc/sys/kernel/hostname /etc/machine-id /sys/class/dmi/id/product_uuid; do line=; read -r line 2>/dev/null < "$f"; printf '%s\n' "$line"; done
for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || { mac=; read -r mac 2>/dev/null < "$i/address"; printf 'mac|%s|%s\n' "${i##*/}" "$mac"; }; done
for k in /etc/ssh/ssh_host_*_key.pub; do [ -f "$k" ] && { read -r type key _comment < "$k"; printf 'key|%s %s\n' "$type" "$key"; }; done
printf '\n%s %s\n' "$kw_mark" identity
# addresses
ip -o addr show 2>/dev/null
printf '\n%s %s\n' "$kw_mark" addresses
# processes
( kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null
set --; proxies=0
for p in /proc/[0-9]*; do
  read -r n < $p/comm 2>/dev/null || continue
  case "$n" in etcd|kube-apiserver|kube-controller|kube-scheduler|kubelet|kube-proxy|haproxy|nginx|containerd|crio|dockerd) ;; *) continue ;; esac
  [ $p/ns/net -ef /proc/1/ns/net ] || continue
  if kw_foreign $p; then [ "$n" = kube-proxy ] && [ "$proxies" -lt 10 ] || continue; proxies=$((proxies + 1)); fi
  set -- "$@" "$p"; [ "$#" -lt 100 ] || break
done
kw_describe() { [ "$#" = 0 ] || awk '
function base64(text,   out, size, at, bits) {
  if (!(0 in digit)) {
    for (at = 1; at < 256; at++) byte[sprintf("%c", at)] = at
    for (at = 0; at < 64; at++)
      digit[at] = substr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", at + 1, 1)
  }
  size = length(text)
  for (at = 1; at <= size; at += 3) {
    bits = byte[substr(text, at, 1)] * 65536 + byte[substr(text, at + 1, 1)] * 256 + byte[substr(text, at + 2, 1)]
    out = out (digit[int(bits / 262144)] digit[int(bits / 4096) % 64])
    out = out ((at < size ? digit[int(bits / 64) % 64] : "=") (at + 1 < size ? digit[bits % 64] : "="))
  }
  return out
}
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
RS = sprintf("%c", 0); if (length(RS) != 1) exit 1
stat = text = ""; getline stat < (file "/stat"); sub(/.*\) /, "", stat); split(stat, field, " ")
while (length(text) < 16384 && (getline word < (file "/cmdline")) > 0) text = text word RS
close(file "/stat"); close(file "/cmdline")
pid = file; sub(/.*\//, "", pid)
out = out pid "|" field[20] "|" base64(substr(text, 1, 16384))
text = unit = ""
while (length(text) < 16384 && (getline word < (file "/environ")) > 0) {
  if (word !~ /^(ETCD_[A-Z0-9_]+|(https?|no|all)_proxy|(HTTPS?|NO|ALL)_PROXY)=/) continue
  if (word ~ /^ETCD_[A-Z_]*(PASSWORD|USER)/) continue
  sub(/\n.*/, "", word); gsub("//[^/@]*@", "//", word); text = text word "\n"
}
RS = "\n"
while ((getline word < (file "/cgroup")) > 0)
  if (unit == "" && word ~ /\.service$/ && sub(/.*\//, "", word)) unit = word
close(file "/environ"); close(file "/cgroup")
out = out "|" unit "|" base64(substr(text, 1, 16384))
out = out "\n"; if (arg == ARGC - 1) printf "%s", out
} }' "$@"; }
kw_describe "$@" || kw_describe "$@" || exit 1
)
printf '\n%s %s\n' "$kw_mark" processes
# container
systemd-detect-virt --container
printf '\n%s %s\n' "$kw_mark" container
# kubelet
kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null
config='' dir=''
for p in /proc/[0-9]*; do
  read -r n < $p/comm || continue
  [ "$n" = kubelet ] && [ $p/ns/net -ef /proc/1/ns/net ] && ! kw_foreign $p || continue
  flags=$(tr '\0' '\n' < $p/cmdline | awk '{ flag = $0; sub(/=.*/, "", flag); value[before] = $0; before = $0 }
flag != $0 { value[flag] = substr($0, length(flag) + 2) }
END { print "config:" value["--config"]; print "dir:" value["--pod-manifest-path"] }')
  config=${flags%%'
'dir:*}; config=${config#config:}; dir=${flags#*'
'dir:}
  break
done
[ -n "$config" ] || config=/var/lib/kubelet/config.yaml
[ -n "$dir" ] || [ ! -f "$config" ] || { set -- "$config"; dir=$({ [ "$#" = 0 ] || awk '
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
number = 0; left = 65536
while (left > 0 && (getline line < file) > 0) {
  number++; line = substr(line, 1, left); left -= length(line) + 1
  if (!sub(/^["{ ]*staticPodPath"?[ \t]*:[ \t]*/, "", line)) continue
  gsub(/["'\'',]/, "", line); sub(/[ \t\r]+$/, "", line); print line; break
}
close(file)
} }' "$@"; }); }
[ -n "$dir" ] || dir=/etc/kubernetes/manifests
[ -f "$config" ] && printf '%s|%s|%s\n' "$config" "$(stat -L -c %s "$config")" "$(head -c 65536 "$config" | base64 -w0)"
printf '\n%s %s\n' "$kw_mark" kubelet
# manifests
set --
for f in "$dir"/*; do
  [ -e "$f" ] || [ -L "$f" ] || continue
  set -- "$@" "$f"; [ "$#" -lt 100 ] || break
done
[ "$#" = 0 ] || {
  for f; do
    if [ -f "$f" ]; then continue
    elif [ -L "$f" ]; then printf '\000dangling||%s\000' "$f"
    elif [ ! -d "$f" ]; then printf '\000special||%s\000' "$f"; fi
  done
  exec find -L "$@" -maxdepth 0 -type f -printf '\000file|%s|%p\000' -size -65537c -exec grep -aHZzF -e '' {} +
} | base64 -w0
printf '\n%s %s\n' "$kw_mark" manifests
# units
systemctl show --no-pager -p Id,EnvironmentFiles,IPAddressAllow $({
  printf '%s\n' kubelet.service etcd.service containerd.service
  exec sed -En 's#.*/((kubelet|etcd|containerd|crio|docker)[^/]*\.service)$#\1#p' /proc/[0-9]*/cgroup
} | sort -u)
printf '\n%s %s\n' "$kw_mark" units
# runc
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin timeout -s KILL 20 runc --version
printf '\n%s %s\n' "$kw_mark" runc
# marks
for f in /etc/kubewright /etc/kubernetes/kubeadm-config.yaml /etc/kubernetes/kubescheduler-config.yaml /etc/kubeone /etc/kubernetes/kubeone /etc/kubekey /etc/rancher/k3s /etc/rancher/rke2; do [ -e "$f" ] && echo "$f"; done
printf '\n%s %s\n' "$kw_mark" marks
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
