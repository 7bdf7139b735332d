export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
printf '{'
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
# runs
for dir in /run/kubewright/runs/*/*; do
  [ -e "$dir/params" ] || continue
  read -r run token rest < "$dir/params"
  step=${dir##*/} pid= outcome= code=
  [ ! -e "$dir/pid" ] || read -r pid < "$dir/pid"
  if [ -e "$dir/exit" ]; then state=ended; read -r outcome code rest < "$dir/exit"
  elif grep -qaF "$dir/runner" "/proc/${pid:-none}/cmdline" 2>/dev/null; then state=running
  elif [ -z "$pid" ] && systemctl is-active --quiet "kubewright-$run-$step.service" 2>/dev/null; then state=running
  else state=lost; fi
  [ "$outcome" = exited ] || code=
  echo "$run $step $token $state $code"
done
printf '\n%s %s\n' "$kw_mark" runs
# platform
(. /etc/os-release 2>/dev/null; printf 'os|%s|%s|%s|%s\n' "$ID" "$ID_LIKE" "$VERSION_ID" "$PRETTY_NAME")
read -r line < /proc/sys/kernel/osrelease; printf 'kernel|%s|' "$line"
read -r line < /proc/sys/kernel/arch && echo "$line" || uname -m
printf 'container|'; systemd-detect-virt --container; echo
printf 'cgroup|'; [ -e /sys/fs/cgroup/cgroup.controllers ] && echo cgroup2fs || stat -f -c %T /sys/fs/cgroup; echo
while read -r key value _; do [ "$key" != CapBnd: ] || { echo "capabilities|$value"; break; }; done < /proc/self/status
printf 'nofile|'; ulimit -Hn
n=-1; while read -r line; do n=$((n + 1)); done < /proc/swaps; echo "swap|$n"
resolved=
if [ -e /run/systemd/resolve/resolv.conf ] && systemctl is-active -q systemd-resolved 2>/dev/null; then
  resolved=active
  if ! [ /etc/resolv.conf -ef /run/systemd/resolve/resolv.conf ] && grep -Eqs '^[[:space:]]*nameserver[[:space:]]+[0-9]+\.' /etc/resolv.conf &&
    ! grep -Eq '^[[:space:]]*nameserver[[:space:]]+(127\.|::1)' /etc/resolv.conf; then resolved=bypassed; fi
fi
echo "resolved|$resolved"
printf 'cpus|'; nproc
while read -r key value _; do [ "$key" != MemTotal: ] || { echo "memory|$value"; break; }; done < /proc/meminfo
kw_clock=$(exec date +%s.%N); kw_now=${kw_clock%%.*}; echo "clock|$kw_now"
read -r line < /proc/sys/kernel/random/boot_id; echo "boot|$line"
printf '\n%s %s\n' "$kw_mark" platform
# modules
[ ! -e /proc/modules ] || cut -d" " -f1 /proc/modules; for m in overlay br_netfilter ip_vs nf_conntrack; do [ -d /sys/module/$m ] && echo $m; done; [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && echo br_netfilter; while read -r _ m; do [ "$m" != overlay ] || echo overlay; done < /proc/filesystems
for f in overlay; do if [ -d "/sys/module/$f" ]; then echo "$f"; continue; fi
for m in "$f" $(modprobe -R "$f"); do
  if [ -d "/sys/module/$m" ] || [ "$(modprobe -D "$m" | tail -n 1 | cut -c1-7)" = builtin ]; then echo "$f"; fi
done; done
printf '\n%s %s\n' "$kw_mark" modules
# stat
stat -c '%n|%F|%s|%a|%U:%G' /etc/kubernetes/file /etc/kubernetes/file/* 2>/dev/null; [ $? -le 1 ] && echo '#complete'
printf '\n%s %s\n' "$kw_mark" stat
# links
set --; for f in /etc/kubernetes/file; do [ -L "$f" ] && set -- "$@" "$f"; done
[ "$#" = 0 ] || {
  sizes=$(exec stat -L -c '|%n|%s|' "$@")
  while IFS= read -r link; do
    size=; case $sizes in *"|${link%%|*}|"*) size=${sizes#*"|${link%%|*}|"} ;; esac
    printf '%s|%s\n' "$link" "${size%%|*}"
  done <<END
$(exec find "$@" -maxdepth 0 -printf '%p|%l\n')
END
}
printf '\n%s %s\n' "$kw_mark" links
# sha256
set --; for f in /etc/kubernetes/file /etc/kubernetes/file/*; do [ ! -f "$f" ] || [ -L "$f" ] || set -- "$@" "$f"; done; [ "$#" = 0 ] || sha256sum "$@"
printf '\n%s %s\n' "$kw_mark" sha256
# texts
find -L /etc/kubernetes/file /etc/kubernetes/file/*.yaml -maxdepth 0 -type f -size -65537c -exec grep -aHZzF -e '' {} +
printf '\n%s %s\n' "$kw_mark" texts
# units
systemctl show --no-pager -p Id,LoadState,ActiveState,UnitFileState,MainPID,NRestarts,ExecMainStartTimestampMonotonic kubelet.service; echo
read -r f _ < /proc/uptime && echo "uptime|$f"
for f in kubelet.service; do
  state=disabled; for link in /etc/systemd/system/*.wants/"$f" /etc/systemd/system/*.requires/"$f"; do [ ! -L "$link" ] || state=enabled; done
  printf '%s|%s\n' "$f" "$state"
done
printf '\n%s %s\n' "$kw_mark" units
# inputs
set --; for f in /run/kubewright/inputs/kubelet.service; do [ ! -f "$f" ] || set -- "$@" "$f"; done; { [ "$#" = 0 ] || awk '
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
RS = "\001"; text = ""; getline text < file; sub(/.*\//, "", file); print file "|" base64(text)
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" inputs
# sysctls
grep -sH '' /proc/sys/net/ipv4/ip_forward | sed 'h; s,[^:]*:,,; x; s,:.*,,; s,^/proc/sys/,,; y,./,/.,; G; s,\n,|,'
printf '\n%s %s\n' "$kw_mark" sysctls
# packages
dpkg-query -W -f '${Package}|${db:Status-Status}|${Version}\n' curl 2>/dev/null
command -v rpm >/dev/null && for f in curl; do { v=$(rpm -q --whatprovides --qf '%{VERSION}-%{RELEASE} ' "$f") || v=$(rpm -q --qf '%{VERSION}-%{RELEASE} ' "$f"); } 2>/dev/null && printf '%s|installed|%s\n' "$f" "${v%% *}"; done
printf '\n%s %s\n' "$kw_mark" packages
# images
[ -S /run/containerd/containerd.sock ] && command -v ctr >/dev/null && { ctr -n k8s.io images ls 'name~="/"' && echo "#complete" || echo silent; }
printf '\n%s %s\n' "$kw_mark" images
# cacheusers
if [ -e /sys/class/net/nodelocaldns ] &&
  ip -o address show dev nodelocaldns | grep -qwF 169.254.20.10; then
kw_runtime_data=$(sed -n 's/^root *= *.\(.*\).$/\1/p' /etc/containerd/config.toml /etc/containerd/conf.d/10-kubewright.toml 2>/dev/null | tail -n 1)
[ -n "$kw_runtime_data" ] || kw_runtime_data=/var/lib/containerd
if running=$(timeout $((8 * ${KW_FACTOR:-1})) crictl pods --state Ready --no-trunc); then {
  find "$kw_runtime_data/io.containerd.grpc.v1.cri/sandboxes" -maxdepth 2 -name resolv.conf -size -64k \
    -exec grep -LwF 169.254.20.10 {} + || :
  printf '%s\n' "$running"
} | awk '/^\// { count = split($0, part, "/"); free[part[count - 1]]; next }
!($1 in free) { for (i = 2; i < NF; i++) if ($i == "Ready") { print $(i + 2) "/" $(i + 1); break } }'; else echo 'pods that containerd did not list'; fi
fi
printf '\n%s %s\n' "$kw_mark" cacheusers
# identity
for f in /proc/sys/kernel/hostname /etc/machine-id /sys/class/dmi/id/product_uuid; do line=; read -r line 2>/dev/null < "$f"; printf '%s\n' "$line"; done
for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || { mac=; read -r mac 2>/dev/null < "$i/address"; printf 'mac|%s|%s\n' "${i##*/}" "$mac"; }; done
for k in /etc/ssh/ssh_host_*_key.pub; do [ -f "$k" ] && { read -r type key _comment < "$k"; printf 'key|%s %s\n' "$type" "$key"; }; done
printf '\n%s %s\n' "$kw_mark" identity
# addresses
ip -o addr show 2>/dev/null
printf '\n%s %s\n' "$kw_mark" addresses
# processes
kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null
set --; proxies=0
for p in /proc/[0-9]*; do
  read -r n < $p/comm 2>/dev/null || continue
  case "$n" in containerd|haproxy|kubelet|etcd|kube-apiserver|kube-controller|kube-scheduler) ;; *) continue ;; esac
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
out = out "\n"; if (arg == ARGC - 1) printf "%s", out
} }' "$@"; }
kw_describe "$@" || kw_describe "$@" || exit 1
printf '\n%s %s\n' "$kw_mark" processes
# certificates
set --; for f in /etc/kubernetes/file; do [ ! -f "$f" ] || set -- "$@" "$f"; done; { [ "$#" = 0 ] || awk '
function certificates(path,   line, size, isInside, out) {
  while ((getline line < path) > 0 && (size += length(line) + 1) <= 65536) {
    if (line ~ /-BEGIN /) isInside = line ~ /-BEGIN CERTIFICATE-/
    if (isInside && line !~ /#/) out = out line "\n"
    if (line ~ /-END CERTIFICATE-+[^-]*$/) isInside = 0
  }
  close(path)
  return out
}
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
print "#" file; print certificates(file)
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" certificates
# kubeconfigs
set --; for f in /etc/kubernetes/file; do [ ! -f "$f" ] || set -- "$@" "$f"; done; { [ "$#" = 0 ] || awk '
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
function certificates(path,   line, size, isInside, out) {
  while ((getline line < path) > 0 && (size += length(line) + 1) <= 65536) {
    if (line ~ /-BEGIN /) isInside = line ~ /-BEGIN CERTIFICATE-/
    if (isInside && line !~ /#/) out = out line "\n"
    if (line ~ /-END CERTIFICATE-+[^-]*$/) isInside = 0
  }
  close(path)
  return out
}
function quoted(word) { gsub(/'\''/, "'\''\"'\''\"'\''", word); return "'\''" word "'\''" }
function printBlocks(   n, tests) {
  for (n = 1; n <= names; n++) tests = tests "[ ! -f " quoted(namedPath[n]) " ] || echo " n "\n"
  while (names > 0 && (tests | getline n) > 0)
    block[namedIn[n]] = block[namedIn[n]] "\n0:" namedKey[n] "-data: " base64(certificates(namedPath[n]))
  for (n = 1; n < ARGC; n++) print block[n]
}
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
block[arg] = "#" file; number = size = 0; split("", seen)
while ((getline line < file) > 0 && (size += length(line) + 1) <= 65536) {
  number++
  if (line !~ /^[- ]*(server|client-certificate-data|client-certificate):[^{]*$/) continue
  block[arg] = block[arg] "\n" number ":" line
  key = line; sub(/^[- ]*/, "", key); sub(/:.*/, "", key); sub(/^[^:]*: */, "", line); gsub(/"/, "", line)
  if (key !~ /^(client-certificate|certificate-authority)$/ || seen[key]++) continue
  if (length(line) > 4096 || line ~ /[^\001-\377]/) continue
  namedIn[++names] = arg; namedKey[names] = key; namedPath[names] = line
}
close(file)
if (arg == ARGC - 1) printBlocks()
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" kubeconfigs
# othermanifests
dir=/etc/kubernetes/manifests
set --
for f in "$dir"/*; do
  case $f in /etc/kubernetes/manifests/kube-apiserver.yaml|/etc/kubernetes/manifests/kube-controller-manager.yaml|/etc/kubernetes/manifests/kube-scheduler.yaml|/etc/kubernetes/manifests/etcd.yaml) continue ;; esac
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
printf '\n%s %s\n' "$kw_mark" othermanifests
# podhosts
kw_kubelet_data=$(sed -n 's/^ExecStart=.* --root-dir=\([^ ]*\).*/\1/p' /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 2>/dev/null) || :; [ -n "$kw_kubelet_data" ] || kw_kubelet_data=/var/lib/kubelet; find -L "$kw_kubelet_data"/pods/*/etc-hosts -maxdepth 0 -type f -size -65537c -exec grep -aHZzF -e '# Kubernetes-managed hosts file (host network)' {} + | head -c 1048576
printf '\n%s %s\n' "$kw_mark" podhosts
# filehealth
set --
for f in /etc/kubernetes/pki/ca.key /etc/kubernetes/pki/sa.pub /etc/kubernetes/pki/sa.key /etc/kubernetes/pki/front-proxy-ca.crt /etc/kubernetes/pki/front-proxy-ca.key /etc/kubernetes/pki/etcd/ca.crt /etc/kubernetes/pki/etcd/ca.key /etc/kubewright/api-server/encryption.json /etc/kubernetes/pki/ca.crt /etc/kubernetes/kubelet.conf /var/lib/kubelet/pki/kubelet-client-current.pem /var/lib/kubelet/pki/kubelet-server-current.pem /var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env /etc/kubernetes/pki/apiserver.crt /etc/kubernetes/pki/apiserver.key /etc/kubernetes/pki/apiserver-kubelet-client.crt /etc/kubernetes/pki/apiserver-kubelet-client.key /etc/kubernetes/pki/front-proxy-client.crt /etc/kubernetes/pki/front-proxy-client.key /etc/kubernetes/pki/apiserver-etcd-client.crt /etc/kubernetes/pki/apiserver-etcd-client.key /etc/kubernetes/pki/etcd/server.crt /etc/kubernetes/pki/etcd/server.key /etc/kubernetes/pki/etcd/peer.crt /etc/kubernetes/pki/etcd/peer.key /etc/kubernetes/pki/etcd/healthcheck-client.crt /etc/kubernetes/pki/etcd/healthcheck-client.key /etc/kubernetes/admin.conf /etc/kubernetes/controller-manager.conf /etc/kubernetes/scheduler.conf /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/manifests/kube-controller-manager.yaml /etc/kubernetes/manifests/kube-scheduler.yaml /etc/kubernetes/manifests/etcd.yaml; do
  if [ ! -f "$f" ]; then echo "$f|missing"; elif [ ! -s "$f" ]; then echo "$f|empty"; else set -- "$@" "$f"; fi
done
[ ! -f /var/lib/kubewright/ledger.jsonl ] || awk '-F"' '$8 == "file" || $8 == "program" { what[$4] = $8; written = written " " substr($12, 1, 12) }
$8 == "removed" || $12 == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" { is_unsure[$4] = 1 }
END {
  print "written|" written
  for (path in what) {
    is_program = what[path] == "program"
    if (path in is_unsure || !is_program && path !~ /kubewright|containerd|kubelet|crictl/) continue
    got = (getline line < path)
    flaw = got == 0 ? "empty" : got < 0 && is_program ? "missing" : ""
    if (is_program && got > 0 && substr(line, 2, 3) != "ELF" && line !~ /^#!/) flaw = "unreadable"
    for (n = 0; !is_program && got > 0 && n < 200; n++) {
      if (line ~ /[^\t\r -\377]/) flaw = "unreadable"
      got = (getline line < path)
    }
    close(path)
    if (flaw != "") print "own|" path "|" flaw
  }
}' /var/lib/kubewright/ledger.jsonl
find /run/systemd/units -name invocation:kubelet.service -mmin -2 -printf 'young\n' 2> /dev/null
{ [ "$#" = 0 ] || awk '
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
is_bad = is_inside = has_end = 0
number = 0; left = 65536
while (left > 0 && (getline line < file) > 0) {
  number++; line = substr(line, 1, left); left -= length(line) + 1
  if (line ~ /[^\t\r -\377]/) is_bad = 1
  else if (file ~ /\.(crt|key|pem|pub)$/) {
    if (line ~ /^-----BEGIN /) is_inside = 1
    else if (line ~ /^-----END /) { is_inside = 0; if (file !~ /pem$/ || line ~ /KEY/) has_end = 1 }
    else if (is_inside && line !~ /^[A-Za-z0-9+\/=]*\r?$/) is_bad = 1
  } else if (file == "/var/lib/kubelet/kubeadm-flags.env") { if (line ~ /^KUBELET_KUBEADM_ARGS=/) has_end = 1 }
  else if (line ~ /client-key|kind"?: *"?(Pod|KubeletConfiguration|EncryptionConfiguration)/) has_end = 1
}
close(file)
if (is_bad || is_inside || !has_end) print file "|unreadable"
} }' "$@"; } && {
  printf 'marks|'
  [ ! -e /var/lib/kubewright/init-begun ] || printf 'init '; [ ! -e /var/lib/kubewright/join-begun ] || printf 'join '; [ ! -e /var/lib/kubewright/restore-begun ] || printf 'restore '; [ ! -e /var/lib/kubewright/upgrade ] || printf 'upgrade '; [ ! -e /etc/kubernetes/pki/ca-rotation ] || printf 'rotation '; [ ! -e /etc/kubernetes/pki/sa-key-rotation ] || printf 'sa-key '; [ ! -e /var/lib/kubewright/adoption ] || printf 'adoption '; [ ! -e /usr/local/lib/kubewright/store ] || printf 'installed '
}
printf '\n%s %s\n' "$kw_mark" filehealth
# surroundings
if [ -e /etc/kubernetes/kubelet.conf ]; then
KUBELET_CONFIG=/var/lib/kubelet/config.yaml
KUBELET_DROP_IN=/etc/systemd/system/kubelet.service.d/10-kubeadm.conf
RUNTIME_DROP_IN=/etc/containerd/conf.d/10-kubewright.toml
while read -r key _ effective _; do [ "$key" != Uid: ] || echo "user|$effective"; done < /proc/self/status
for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || { mtu=; read -r mtu < "$i/mtu"; printf 'link|%s|%s\n' "${i##*/}" "$mtu"; }; done
[ -e /etc/kubewright/api-proxy.cfg ] && echo 'prepared|yes'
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

has_default=
while read -r link target _; do
  [ "$target" != 00000000 ] || has_default=yes
  [ "$link" != flannel.1 ] || { echo 'flannel|routes'; break; }
done < /proc/net/route
[ -n "$has_default" ] || { ip -4 -o route show table all | sed -E '/^(local|broadcast|multicast|anycast) /d; s/^/route|/'
ip -4 rule show | sed -nE '/lookup (local|main|default)$/!s/^/rule|/p'
ip -4 route get 198.51.100.1 >/dev/null 2>&1 || echo 'outbound|no'
}
[ ! -s /run/flannel/subnet.env ] || echo 'flannel|subnet'
[ -s /opt/cni/bin/flannel ] || echo 'flannel|no-plugin'
[ -s /etc/cni/net.d/10-flannel.conflist ] || echo 'flannel|no-config'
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
  printf 'dnspod|'
  while read -r address name; do case "$address $name" in *.*' coredns-'*) printf %s "$address" ;; esac; done < "$hosts"
  for p in /proc/[0-9]*; do
    if [ "$p/root/etc/hosts" -ef "$hosts" ]; then kw_nameservers "$p/root/etc/resolv.conf"; break; fi
  done
  echo
done
OTHER_CHAINS='^(((KUBE|FLANNEL|CNI)-[A-Za-z0-9-]+|(OLD_)?CILIUM_[A-Za-z0-9_]+|cali-[A-Za-z0-9_.-]+)|DOCKER.*|cali-.*|CILIUM_.*|WEAVE.*)$'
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
echo 'member|yes'
fi
printf '\n%s %s\n' "$kw_mark" surroundings
# etcddata
[ -d /var/lib/etcd/member ] && echo yes
printf '\n%s %s\n' "$kw_mark" etcddata
# formermember
[ ! -e /etc/kubernetes/kubelet.conf ] && grep -qsa '"what":"cluster","sha256":"[0-9a-f]' /var/lib/kubewright/ledger.jsonl && echo yes
printf '\n%s %s\n' "$kw_mark" formermember
# reboot
( kw_reboot_reasons() {
  booted=$(($(sed -n 's/^btime //p' /proc/stat) + $(sed 's/.*) //' /proc/1/stat | cut -d' ' -f20) / 100))
  [ ! -e /run/reboot-required ] || grep . /run/reboot-required.pkgs 2> /dev/null || echo /run/reboot-required
  [ ! -e /run/kubewright/reboot-required ] || cat /run/kubewright/reboot-required
  for pid in $(systemctl show --value -p MainPID kubewright-api-proxy kubewright-virtual-address.service 2> /dev/null); do
    readlink "/proc/$pid/exe" | sed -En 's,.*/(haproxy|keepalived)[^/]* [(]deleted[)]$,\1,p'
  done
  find /boot -maxdepth 1 -type f -name 'vmlinuz-*' -newerct "@$booted" -printf '%f\n' 2> /dev/null || :
  if command -v rpm > /dev/null; then rpm -q --qf '%{INSTALLTIME} %{NAME}\n' kernel-core kernel-rt-core glibc linux-firmware microcode_ctl systemd dbus dbus-broker dbus-daemon 2> /dev/null | awk -v since="$booted" '$1 ~ /^[0-9]+$/ && $1 > since { print $2 }'; fi
}
[ ! -e /run/kubewright/rebooting ] || echo '#rebooting'
kw_reboot_reasons | head -n 200
)
printf '\n%s %s\n' "$kw_mark" reboot
# resources
kw_kubelet_data=$(sed -n 's/^ExecStart=.* --root-dir=\([^ ]*\).*/\1/p' /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 2>/dev/null) || :; [ -n "$kw_kubelet_data" ] || kw_kubelet_data=/var/lib/kubelet
read -r load _ < /proc/loadavg; echo "load $load"
grep '^MemAvailable:' /proc/meminfo
set -- "$kw_kubelet_data"/pods/*; [ -e "$1" ] || shift; echo "pods $#"
audit=$(sed -n 's|.*--audit-log-path=\(/.*\)/.*|\1|p' /etc/kubernetes/manifests/kube-apiserver.yaml)
kw_runtime_data=$(sed -n 's/^root *= *.\(.*\).$/\1/p' /etc/containerd/config.toml /etc/containerd/conf.d/10-kubewright.toml 2>/dev/null | tail -n 1)
[ -n "$kw_runtime_data" ] || kw_runtime_data=/var/lib/containerd
timeout $((3 * ${KW_FACTOR:-1})) df -k --output=size,avail,itotal,iavail,file,target \
  / /run /etc/kubernetes /var/lib/etcd /var/lib/kubewright /var/log /var/log/pods /var/lib/kubelet "$kw_kubelet_data" "$kw_runtime_data" "$audit"
printf '\n%s %s\n' "$kw_mark" resources
# runtime
set --; for f in /etc/containerd/config.toml /etc/containerd/conf.d/*.toml; do [ ! -f "$f" ] || set -- "$@" "$f"; done
{ [ "$#" = 0 ] || awk 'function bare(text,   out, at, masked) {
  while (text != "") {
    if (quotes != "") {
      masked = text; if (quotes ~ /"/) gsub(/\\./, "__", masked)
      if (!(at = index(masked, quotes))) break
      text = substr(text, at); sub(/^("+|'\''+)/, "", text); quotes = ""; continue
    }
    if (text ~ /^#/) break
    if (match(text, /^("""|'\'''\'''\'')/)) { quotes = substr(text, 1, 3); out = out "@" }
    else if (match(text, /^("([^"\\]|\\.)*"|'\''[^'\'']*'\'')/)) out = out "@"
    else { match(text, /^.[^"'\''#]*/); out = out substr(text, 1, RLENGTH) }
    text = substr(text, RLENGTH + 1)
  }
  return out
}
function isToml(text,   continues) {
  continues = quotes != "" || depth > 0
  text = bare(text); gsub(/[ \t\r]/, "", text)
  depth += gsub(/[[{]/, "&", text) - gsub(/[]}]/, "&", text)
  if (text ~ /["'\'']/ || depth < 0) return 0
  return continues || text ~ /^(\[\[?[A-Za-z0-9_.@-]+\]\]?)?$/ ||
    text ~ /^[A-Za-z0-9_.@-]+=([[{0-9+-]|(@|true|false|inf|nan)$)/
}
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
print "#" file
quotes = ""; depth = number = start = invalid = 0
while ((getline line < file) > 0) {
  number++; if (quotes == "" && depth == 0) start = number
  if (!invalid && !isToml(line)) invalid = number
  if (start != number) continue
  if (match(line, /^[ \t]*(\[[^],]*\]+|root[ \t]*=[ \t]*["'\''][^"'\'']*["'\''])/)) print substr(line, 1, RLENGTH)
  if (match(line, /^[ \t]*SystemdCgroup[ \t]*=[ \t]*(true|false)/)) print substr(line, 1, RLENGTH)
}
if (invalid || quotes != "" || depth > 0) print "!" (invalid ? invalid : start)
close(file)
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" runtime
# runtimeversions
for f in /usr/local/bin/containerd /usr/local/bin/runc; do
  [ ! -x "$f" ] || timeout -s KILL 20 "$f" --version
done
printf '\n%s %s\n' "$kw_mark" runtimeversions
# machine
{ grep -qsiE '^ENABLED=["'"'"']?yes' /etc/ufw/ufw.conf && { systemctl is-active -q ufw.service || iptables -S ufw-user-input > /dev/null 2>&1; }; } && { echo 'active|ufw'; { cat /etc/ufw/user.rules; [ ! -e /etc/ufw/user6.rules ] || cat /etc/ufw/user6.rules; } | sed -n 's/^### tuple ### /ufw|/p'; }
systemctl is-active -q firewalld.service && { echo 'active|firewalld'
  firewall-cmd --list-all-policies | awk '/^[^ \t]/ { own = $1 ~ /^(kubewright-input|kubewright-pods)$/ } own && $1 == "rule" { $1 = $1; print "firewalld|" $0 }'; firewall-cmd --get-active-zones | awk '$1 == "sources:" { for (i = 2; i <= NF; i++) print $i }' | sed 's/^/zoned|/'; }
[ -e /sys/fs/selinux/enforce ] && {
  printf 'selinux|%s\n' "$(cat /sys/fs/selinux/enforce)"
  grep -qsF '/usr/local/lib/kubewright(' /etc/selinux/*/contexts/files/file_contexts && [ -z "$(restorecon -inRv /usr/local/lib/kubewright)" ] && echo 'labelled|yes'
}
printf '\n%s %s\n' "$kw_mark" machine
# encryption
[ -f /etc/kubewright/api-server/encryption.json ] && {
  printf 'file|%.64s\n' "$(exec sha256sum < /etc/kubewright/api-server/encryption.json)"
  printf 'form|%.64s\n' "$(sed 's|"secret": "[A-Za-z0-9+/]\{43\}="|"secret": "HIDDEN"|' /etc/kubewright/api-server/encryption.json | sha256sum)"
  sed -n -e 's/^ *"name": "\(key[-0-9a-z]*\)",$/key|\1/p' -e 's/^ *"identity": {}$/key|identity/p' /etc/kubewright/api-server/encryption.json
} && {
  kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
  kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((10 * ${KW_FACTOR:-1}))s get --raw /metrics | sed -n 's/^apiserver_encryption_config_controller_last_config_info{.*[{,]hash="sha256:\([0-9a-f]\{64\}\)".* 1$/loaded|\1/p'
}
printf '\n%s %s\n' "$kw_mark" encryption
# ownetcd
( [ -d /var/lib/etcd/member ] && {
  printf 'size|%s\n' "$(du -sk /var/lib/etcd/member | cut -f1)"
  printf 'log|%s\n' "$(perl -e 'use strict;
my ($member, $cluster, $committed, $last, @terms) = (0, 0, 0, 0);
sub fields {
  my ($bytes, $at, %fields) = (shift, 0);
  my $number = sub { my ($value, $shift) = (0, 0); while ($at < length $bytes) { my $byte = ord substr($bytes,
    $at++, 1); $value |= ($byte & 127) << $shift; $shift += 7; last if $byte < 128 } $value };
  while ($at < length $bytes) {
    my $key = $number->();
    if (($key & 7) == 0) { $fields{$key >> 3} = $number->() }
    elsif (($key & 7) == 2) { my $length = $number->();
      $fields{$key >> 3} = substr $bytes, $at, $length; $at += $length }
    else { last }
  }
  %fields;
}
for my $path (@ARGV) {
  open my $file, "<:raw", $path or next;
  while (read($file, my $head, 8) == 8) {
    my $size = unpack "Q<", $head or last;
    my ($length, $padding) = ($size & 0xffffffffffffff, $size >> 63 ? ($size >> 56) & 7 : 0);
    last if read($file, my $bytes, $length + $padding) < $length + $padding;
    my %record = fields(substr $bytes, 0, $length);
    my %data = fields($record{3} // "");
    if ($record{1} == 1) { ($member, $cluster) = @data{1, 2} }
    elsif ($record{1} == 2) {
      pop @terms while @terms && $terms[-1][0] >= $data{3};
      push @terms, [$data{3}, $data{2}] if !@terms || $terms[-1][1] != $data{2};
      $last = $data{3};
    }
    elsif ($record{1} == 3) { $committed = $data{3} if $data{3} }
    elsif ($record{1} == 5 && ($data{1} // 0) > $last) { @terms = ([$data{1}, $data{2}]); $last = $data{1} }
  }
}
my ($of) = grep { $_->[0] <= $committed } reverse @terms;
printf "%x|%x|%s|%s|%s|%s\n", $member, $cluster, $of ? $of->[1] : 0, $committed, @terms ? $terms[-1][1] : 0, $last;' $(ls /var/lib/etcd/member/wal/*.wal | tail -n 2))"
  printf 'status|%s\n' "$(etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s -w json endpoint status)"
  etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s member list --consistency=s | sed 's/^/member|/'
}
printf 'free|%s\n' "$(df -Pk /var/lib | awk 'END { print $4 }')"
printf 'show stat\n' | socat -t 2 - UNIX-CONNECT:/run/kubewright/api-proxy.sock | awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i } $1 == "checked" && $2 !~ /END$/ && $(at["bck"]) != 1 { print "upstream|" $2 "|" $(at["status"]) "|" $(at["lastchg"]) }'
)
printf '\n%s %s\n' "$kw_mark" ownetcd
# preflight
echo "clock|${kw_clock:-$(date +%s.%N)}"
while read -r key _ effective _; do [ "$key" != Uid: ] || echo "user|$effective"; done < /proc/self/status
for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || { mtu=; read -r mtu < "$i/mtu"; printf 'link|%s|%s\n' "${i##*/}" "$mtu"; }; done
[ -e /etc/kubewright/api-proxy.cfg ] && echo 'prepared|yes'
[ -e /etc/kubewright/api-proxy.cfg ] && [ -e /etc/kubernetes/kubelet.conf ] && [ -L /usr/local/bin/kubelet ] || (
if [ -d /run/cloud-init ]; then
  j=$(systemctl list-jobs --no-legend 2>/dev/null)
  case $j in
    *cloud-final.service*) echo 'firstboot|cloud' ;;
    *apt-daily-upgrade.service* | *dnf-automatic*) echo 'firstboot|upgrades' ;;
  esac
  ! grep -qsx cloud-init /proc/[0-9]*/comm || echo 'firstboot|cloud'
  t=$(sed -n 's/^USEC=\([0-9]*\)......$/\1/p' /run/systemd/shutdown/scheduled 2>/dev/null)
  [ -z "$t" ] || [ "$t" -gt $(($(date +%s) + 600)) ] || echo 'firstboot|reboot'
  [ "$(systemctl is-system-running 2>/dev/null)" != stopping ] || echo 'firstboot|reboot'
  ! systemctl is-failed -q cloud-config.service cloud-final.service || echo 'firstboot|failed'
fi
d=/var/lib; [ -d /var/lib/etcd ] && d=/var/lib/etcd; f=/var/log/.kubewright-$$
if [ "$(stat -Lc %d $d)" = "$(stat -Lc %d /var/log)" ] && ( set -C; : > "$f" ) 2>/dev/null; then
  ( exec 9<> "$f"; rm -f "$f"; for i in 1 2 3; do
    t=$(timeout 1 dd if=/dev/zero of=/dev/fd/9 bs=2300 count=20 oflag=dsync conv=notrunc 2>&1)
    case $? in 0) printf '%s\n' "$t" | awk -F', ' '/copied/{print "synced|" $(NF-1)*1000/20}' ;; 124) echo 'synced|'; break ;; esac
  done )
  rm -f "$f"
fi
[ -d /run/systemd/system ] && echo 'systemd|yes'
command -v apt-get >/dev/null && echo 'manager|apt'
command -v dnf >/dev/null && echo 'manager|dnf'
command -v ss >/dev/null && { s=$(ss -Hlntup); printf '%s\n' "$s" | sed 's/^/socket|/'; for p in $(printf '%s\n' "$s" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u); do printf 'unit|%s|%s\n' "$p" "$(tail -n 1 /proc/$p/cgroup)"; done; echo 'sockets|complete'; }
ip -4 -o route show table all | sed -E '/^(local|broadcast|multicast|anycast) /d; s/^/route|/'
ip -4 rule show | sed -nE '/lookup (local|main|default)$/!s/^/rule|/p'
ip -4 route get 198.51.100.1 >/dev/null 2>&1 || echo 'outbound|no'
ip -6 -o route show table all 2>/dev/null | sed -nE 's/^((default|[0-9a-f]*:[0-9a-f:/]*) )/route6|\1/p'
grep -slx 1 /proc/sys/net/ipv6/conf/*/accept_ra | sed -E 's,.*/conf/(.*)/accept_ra,kernel-ra|\1,'
for f in /etc /opt /run /usr/local /var/lib /etc/cni /etc/containerd /etc/kubernetes /etc/systemd/system /opt/cni /opt/cni/bin /usr/local/bin /usr/local/lib /var/log /var/lib/containerd /var/lib/etcd /var/lib/kubelet /var/lib/kubewright; do [ ! -d "$f" ] || printf 'place|%s|%s
' "$f" "$(df -Pk "$f" | awk -v w="$([ -w "$f" ] && echo yes)" 'NR == 2 { print $4 "|" $6 "|" w "|" $2 }')"; done
awk '{ print "mount|" $2 "|" $3 "," $4 }' /proc/self/mounts
printf 'controllers|%s\n' "$(cat /sys/fs/cgroup/cgroup.controllers)"
for m in overlay br_netfilter nf_conntrack vxlan nft_compat xt_comment ip_set xt_set cls_bpf sch_ingress xt_socket xt_TPROXY xt_CT xt_mark ipt_rpfilter; do
  k=/lib/modules/$(uname -r); r=no; [ -d "$k" ] || r=unknown
  case $m in
    overlay) grep -qw overlay /proc/filesystems && r=yes ;;
    br_netfilter) [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && r=yes ;;
    nf_conntrack) [ -e /proc/sys/net/netfilter/nf_conntrack_max ] && r=yes ;;
  esac
  { [ -d /sys/module/$m ] || grep -qsF "/$m.ko" "$k/modules.builtin" || { [ "$(cat /proc/sys/kernel/modules_disabled)" != 1 ] && modprobe -nq $m; }; } && r=yes
  printf 'feature|%s|%s\n' $m $r
done
find /etc/cni/net.d /etc/kubernetes /var/lib/etcd/ ! -type d 2>/dev/null | head -n 50 | sed 's/^/remain|/'
for f in /usr/bin/containerd /usr/bin/dockerd /usr/bin/crio /usr/bin/kubelet /usr/bin/kubeadm /usr/local/bin/k3s /usr/local/bin/k0s /usr/local/bin/rke2 /snap/bin/microk8s; do [ -e "$f" ] && printf 'program|%s\n' "$f"; done
systemctl is-active -q firewalld.service && echo 'firewall|firewalld.service'
{ grep -qsiE '^ENABLED=["'"'"']?yes' /etc/ufw/ufw.conf && { systemctl is-active -q ufw.service || iptables -S ufw-user-input > /dev/null 2>&1; }; } && echo 'firewall|ufw.service'
{ read -r k < /proc/sys/kernel/osrelease; k=/lib/modules/$k; [ -d /sys/module/nf_tables ] || [ ! -d "$k" ] || grep -qsF /nf_tables.ko "$k/modules.builtin"; } && command -v nft >/dev/null && nft list chains 2>/dev/null | awk '/^table/{t=$2" "$3} /chain/{c=$2} /hook (input|forward).*policy drop/{print "firewall|chain "c" of nftables table "t}'
while read -r t; do [ "$t" = filter ] && command -v iptables-legacy >/dev/null && iptables-legacy -S | awk '/^-P (INPUT|FORWARD) DROP/{print "firewall|chain "$2" of iptables"}'; done < /proc/net/ip_tables_names
kw_settings() {
  awk -v f="$1" '
    /^[ \t]*[#;]/ { next }
    match($0, /KUBELET_[A-Z_]+=/) { print "variable|" f "|" substr($0, RSTART) }
    /^[ \t]*[A-Z][A-Za-z]*[ \t]*=/ {
      key = $0; sub(/^[ \t]*/, "", key); sub(/[ \t]*=.*/, "", key)
      value = $0; sub(/^[^=]*=[ \t]*/, "", value)
      if (key != "Environment") { sub(/[ \t].*/, " ...", value); print "unitset|" f "|" key "=" value; next }
      gsub(/["\047]/, " ", value); n = split(value, word, " ")
      if (n == 0) print "unitset|" f "|Environment="
      for (i = 1; i <= n; i++) if (word[i] ~ /^[A-Za-z_][A-Za-z0-9_]*=/) { sub(/=.*/, "", word[i]); print "unitset|" f "|Environment=" word[i] }
    }' "$1"
}
for d in $(systemctl show -p UnitPath --value); do for u in containerd.service kubelet.service kubewright-api-proxy.service; do for f in "$d/$u" "$d/$u.d"/*.conf; do
  if [ -L "$f" ] || [ -f "$f" ]; then
    printf 'unitfile|%s|%s|%s\n' "$u" "$f" "$(readlink "$f")"; [ ! -f "$f" ] || kw_settings "$f"; fi
done; done; done
for f in /etc/default/kubelet /etc/sysconfig/kubelet; do [ ! -f "$f" ] || kw_settings "$f"; done
systemctl show-environment | sed -nE 's/^([a-z]+_proxy|[A-Z]+_PROXY)=.*/environment|\1/p'
for f in containerd containerd-shim-runc-v2 crictl ctr etcdctl kubeadm kubectl kubelet runc; do [ ! -e "/usr/local/sbin/$f" ] || echo "shadow|/usr/local/sbin/$f"; done
for f in /etc/systemd/system/*.wants/*; do case ${f##*/} in k3s* | rke2* | k0s* | snap.microk8s* | snap.k8s* | minikube* | crio.service | cri-docker.* | kube-*.service | kubelet-*.service | etcd*.service | flanneld.service | calico*.service | cilium*.service | weave*.service | rancher*.service) [ ! -e "$f" ] || echo "boot|${f##*/}" ;; esac; done
for d in /etc /run /usr/local/lib /usr/lib; do grep -EHs '^[[:space:]]*-?(net[./]ipv4[./]ip_forward|net[./]ipv4[./]conf[./](all|default)[./]forwarding|net[./]bridge[./]bridge-nf-call-iptables)[[:space:]]*=' "$d/sysctl.d"/*.conf; done | sed 's/^/sysctl|/'
for d in /etc /run /usr/local/lib /usr/lib; do grep -EHs '^[[:space:]]*(install|blacklist)[[:space:]]+(overlay|overlayfs|br_netfilter|br-netfilter|bridge|veth|vxlan|nf_conntrack|nf_nat|nf_tables|ip_tables|iptable_nat|iptable_filter|xt_[a-zA-Z]+)([[:space:]]|$)' "$d/modprobe.d"/*.conf; done | sed 's/^/modprobe|/'
ip -d -o link show type vxlan | awk '{ n = $2; sub(/[:@].*/, "", n); for (i = 3; i < NF; i++) if ($i == "dstport") print "vxlan|" n "|" $(i + 1) }'
for d in /var/lib/etcd /etc/kubernetes/manifests; do [ ! -d "$d" ] || [ -n "$(find "$d/" -mindepth 1 ! -type d | head -n 1)" ] || find "$d/" -mindepth 1 -maxdepth 1 | head -n 20 | sed 's/^/empty|/'; done
for f in /etc/hosts /etc/crictl.yaml /etc/containerd/config.toml /etc/modules-load.d/kubewright.conf /etc/sysctl.d/90-kubewright.conf; do [ ! -d "$f" ] || echo "obstacle|$f|a directory"; done
for f in /etc/containerd /etc/cni/net.d /etc/kubernetes /etc/systemd/system /opt/cni/bin /usr/local/bin /var/lib/containerd /var/lib/kubelet; do [ ! -e "$f" ] || [ -d "$f" ] || echo "obstacle|$f|a file"; done
command -v lsattr >/dev/null && lsattr -d /etc/hosts /etc/crictl.yaml /etc/containerd/config.toml /etc/modules-load.d/kubewright.conf /etc/sysctl.d/90-kubewright.conf /etc/containerd /etc/cni/net.d /etc/kubernetes /etc/systemd/system /opt/cni/bin /usr/local/bin /var/lib/containerd /var/lib/kubelet 2>/dev/null | awk '$1 ~ /i/ { print "obstacle|" $2 "|immutable" }'
printf 'selinux|%s\n' "$(cat /sys/fs/selinux/enforce 2>/dev/null)"
! systemctl is-active -q fapolicyd.service || echo 'fapolicyd|yes'
for u in nm-cloud-setup.service nm-cloud-setup.timer; do [ "$(systemctl is-enabled "$u")" != enabled ] || echo "cloudsetup|$u"; done
f=/usr/local/bin/containerd; c=/etc/containerd/config.toml
if [ -e $f ] && [ -s $c ]; then case $(readlink $f) in /usr/local/lib/kubewright/store/*) ;; *) printf 'runtime|%s\n' $f $c ;; esac; fi
systemd-detect-virt -qc || sed 's/^/vendor|/' /sys/class/dmi/id/sys_vendor 2>/dev/null
sed -n 's/^hosts:[[:space:]]*/sources|/p' /etc/nsswitch.conf
grep -HEs '^[[:space:]]*manage_etc_hosts:' /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg /var/lib/cloud/instance/vendor*cloud-config.txt /var/lib/cloud/instance/cloud-config.txt | sed 's/^/cloudinit|/'
OTHER_CHAINS='^(((KUBE|FLANNEL|CNI)-[A-Za-z0-9-]+|(OLD_)?CILIUM_[A-Za-z0-9_]+|cali-[A-Za-z0-9_.-]+)|DOCKER.*|cali-.*|CILIUM_.*|WEAVE.*)$'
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
resolved=
if [ -e /run/systemd/resolve/resolv.conf ] && systemctl is-active -q systemd-resolved 2>/dev/null; then
  resolved=active
  if ! [ /etc/resolv.conf -ef /run/systemd/resolve/resolv.conf ] && grep -Eqs '^[[:space:]]*nameserver[[:space:]]+[0-9]+\.' /etc/resolv.conf &&
    ! grep -Eq '^[[:space:]]*nameserver[[:space:]]+(127\.|::1)' /etc/resolv.conf; then resolved=bypassed; fi
fi
r=/etc/resolv.conf; [ "$resolved" != active ] || r=/run/systemd/resolve/resolv.conf
sed -En 's/^[[:space:]]*nameserver[[:space:]]+/nameserver|/p' "$r"
( set -f; read -r name < /proc/sys/kernel/random/uuid
  for domain in $(sed -En 's/[#;].*//; s/^(search|domain)[[:space:]]//p' "$r" | tail -n 1); do
    [ "$domain" != . ] || continue
    { timeout 2 getent -s dns ahostsv4 "$name.${domain%.}." > /dev/null && printf 'wildcard|%s\n' "$domain"; } &
  done; wait )
)
printf '\n%s %s\n' "$kw_mark" preflight
# ledger
( uploads=$(ls /var/lib/kubewright/blobs 2>/dev/null | wc -l)
KEPT_DIR=/var/lib/kubewright/kept
SNAPSHOT_DIR=/var/lib/kubewright/snapshots
OLD_SNAPSHOT_DIR=/var/lib/kubewright/etcd-snapshots
KUBELET_CONF=/etc/kubernetes/kubelet.conf
ADMIN_CONF=/etc/kubernetes/admin.conf
KUBESPRAY_BACKUPS='/var/backups/etcd-????-??-??_??:??:??'

kw_kept_copies() {
  for copy in "$KEPT_DIR"/before-restore-* "$KEPT_DIR"/etcd-* "$KEPT_DIR"/damaged-* "$KEPT_DIR"/way-back-*; do
    [ ! -d "$copy" ] || printf '%s\n' "$copy"
  done
}
kw_snapshot_folders() {
  for copy in "$SNAPSHOT_DIR" "$OLD_SNAPSHOT_DIR"; do
    named='*'; [ ! -L "$copy" ] || named='*.pki.tar'
    [ -z "$(find -H "$copy" -mindepth 1 -maxdepth 1 -name "$named" 2> /dev/null | head -n 1)" ] ||
      ! df -l "$copy" > /dev/null 2>&1 || printf '%s\n' "$copy"
  done
}
kw_kubespray_backups() {
  [ ! -f /etc/ssl/etcd/ssl/ca.pem ] || find /var/backups -maxdepth 1 -type d -path "$KUBESPRAY_BACKUPS" 2> /dev/null
}
kw_admin_copies() {
  {
    find /root/.kube -maxdepth 1 -name config -type f
    ! df -l /home > /dev/null || find /home -xdev -maxdepth 3 -path '*/.kube/config' -type f
  } 2> /dev/null | while IFS= read -r copy; do
    [ "$(grep -cE '^( *server|- name): ' "$copy")" = 2 ] && grep -qE '^- name: kubernetes-(super-)?admin' "$copy" &&
      grep -shE '^ *(server|certificate-authority-data): ' "$KUBELET_CONF" "$ADMIN_CONF" | grep -qxFf - "$copy" &&
      printf '%s\n' "$copy"
  done
}
[ ! -s /var/lib/kubewright/ledger.jsonl ] && [ "$uploads" = 0 ] && [ -z "$(kw_kept_copies)" ] || {
kw_is_state() {
  case $1 in swap | ufw | firewalld | semodule | enforce | resolver) ;; *) return 1 ;; esac
}
kw_state() {
  case $1 in
    swap) awk 'NR > 1 { print $1 }' /proc/swaps | sort | tr '\n' ' ' ;;
    ufw) ! grep -qs 'comment=6b756265777269676874$' /etc/ufw/user.rules || printf present ;;
    firewalld) ! { systemctl is-active -q firewalld.service && firewall-cmd --get-policies | grep -qw kubewright-input; } || printf present ;;
    semodule) ! grep -qsF '/usr/local/lib/kubewright(' /etc/selinux/*/contexts/files/file_contexts || printf present ;;
    enforce) cat /sys/fs/selinux/enforce 2> /dev/null || : ;;
    resolver) printf present ;;
  esac
}
kw_filters() {
  for family in iptables ip6tables; do
    command -v $family-nft-save > /dev/null && printf '%s-nft\n' $family
    names=/proc/net/ip_tables_names; [ $family = iptables ] || names=/proc/net/ip6_tables_names
    grep -qs . $names && command -v $family-legacy-save > /dev/null && printf '%s-legacy\n' $family
  done
  :
}
kw_chains() { for filter in $(kw_filters); do $filter-save 2>/dev/null | sed -nE 's/^:(((KUBE|FLANNEL|CNI)-[A-Za-z0-9-]+|(OLD_)?CILIUM_[A-Za-z0-9_]+|cali-[A-Za-z0-9_.-]+)) .*/\1/p'; done | sort -u | tr '\n' ' '; }
kw_unit_state() {
  enabled=disabled; if [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]; then enabled=enabled; fi
  case $(systemctl is-active "$1" 2>/dev/null) in active | activating | reloading) printf '%s active' $enabled ;;
    *) printf '%s inactive' $enabled ;; esac
}
kw_sealed() { cat /var/lib/kubewright/salt "$1" | sha256sum | cut -d' ' -f1; }
kw_tables() { command -v nft > /dev/null && nft list tables 2>/dev/null | awk '{printf "%s/%s ", $2, $3}'; }
TASKS_DIR=/run/containerd/io.containerd.runtime.v2.task
RUNTIME_SOCKET=/run/containerd/containerd.sock

kw_shims() {
  own=$(readlink /proc/self/ns/pid)
  for p in $(grep -laE "containerd-shim-[a-z0-9-]+[[:cntrl:]]-namespace[[:cntrl:]](k8s\.io${1:+|$1})[[:cntrl:]]" \
    /proc/[0-9]*/cmdline 2>/dev/null); do
    p=${p%/cmdline}
    [ "$(readlink "$p/ns/pid")" != "$own" ] || printf '%s ' "${p##*/}"
  done
  :
}
kw_contained() { find /sys/fs/cgroup/kubepods* /sys/fs/cgroup/systemd/kubepods* \
  -name cgroup.procs -exec cat {} + 2>/dev/null || :; }
kw_others() {
  {
    for task in "$TASKS_DIR/"*/*; do [ ! -d "$task" ] || printf '%s\n' "${task#"$TASKS_DIR"/}"; done
    if [ -S "$RUNTIME_SOCKET" ] && command -v ctr > /dev/null; then
      for space in $(timeout $((10 * ${KW_FACTOR:-1})) ctr namespaces ls -q 2>/dev/null); do
        [ "$space" = k8s.io ] ||
          timeout $((10 * ${KW_FACTOR:-1})) ctr -n "$space" containers ls -q 2>/dev/null | sed "s|^|$space/|"
      done
    fi
  } | sed '/^k8s\.io\//d' | sort -u | tr '\n' ' '
}
kw_inits() {
  for one; do
    pid=$(cat "$TASKS_DIR/$one/init.pid" 2>/dev/null) || continue
    ! grep -qF "${one#*/}" "/proc/$pid/cgroup" 2>/dev/null || printf '%s ' "$pid"
  done
}
SALT=/var/lib/kubewright/salt

kw_file() {
  if [ -L "$1" ]; then printf 'link %s|' "$(readlink "$1")"
  elif [ -f "$1" ]; then digest=$(exec sha256sum < "$1")
    printf 'file %s|%s' "$(stat -c '%a %U:%G' "$1")" "${digest%% *}"
  elif [ -d "$1" ]; then printf 'directory|'
  else printf 'absent|'
  fi
}
kw_each() { for path; do printf '%s\t' "$path"; kw_file "$path"; echo; done; }
kw_all() {
  find "$@" -maxdepth 0 -type l -printf '%p\tlink %l|\n'
  {
    find "$@" -maxdepth 0 -type f -exec sha256sum -z {} + | tr '\0' '\n'
    find "$@" -maxdepth 0 -type f -exec stat --printf '%n\tfile %a %U:%G|\n' {} +
  } | awk -F'\t' 'NF == 1 { digest[substr($0, 67)] = substr($0, 1, 64); next } { print $0 digest[$1] }'
}
kw_files() {
  set --
  while IFS='|' read -r _what path; do if [ -L "$path" ] || [ -f "$path" ]; then
    set -- "$@" "$path"; else kw_each "$path"; fi; done
  [ "$#" -gt 0 ] || return 0
  all=$(kw_all "$@")
  if [ "$(printf %s "$all" | grep -ac '|')" = "$#" ]; then printf '%s\n' "$all"; else kw_each "$@"; fi
}
kw_tree() {
  if [ -d "$1" ]; then
    printf '%s %s|' "$(find "$1/" -mindepth 1 | wc -l)" "$(stat -Lc '%a %U:%G' "$1")"; else printf 'absent|'; fi
  [ ! -L "$1" ] || printf link
}
kw_is_cluster_link() { case $1 in cni0 | flannel.* | flannel-v6.* | kube-ipvs0 | cilium_* | lxc_health | vxlan.calico | vxlan-v6.calico | bpfin.cali | bpfout.cali | wireguard.cali | wg-v6.cali | nodelocaldns) ;; *) return 1 ;; esac; }
kw_links() { for i in /sys/class/net/*; do ! kw_is_cluster_link "${i##*/}" || printf '%s ' "${i##*/}"; done
  printf '|'; }
kw_now() {
  case $1 in
    tree) kw_tree "$2" ;;
    unit) printf '%s|' "$(kw_unit_state "$2")" ;;
    sysctl) if [ -e "$2" ]; then printf '%s|' "$(tr '\t' ' ' < "$2")"; else printf 'absent|'; fi ;;
    links) kw_links ;;
    chains) kw_chains; printf '|' ;;
    tables) kw_tables; printf '|' ;;
    package | module | cluster) printf '|' ;;
    secret) state=$(kw_file "$2"); printf '%s|' "${state%|*}"
      case $state in file*) [ ! -s "$SALT" ] || kw_sealed "$2" ;; esac ;;
    *) if kw_is_state "$1"; then printf '%s|' "$(kw_state "$1")"; else kw_file "$2"; fi ;;
  esac
}
[ ! -s /var/lib/kubewright/ledger.jsonl ] || cat /var/lib/kubewright/ledger.jsonl; echo; echo '##'
places=$([ ! -s /var/lib/kubewright/ledger.jsonl ] || sed -nE 's/^\{"path":"(.*)","what":"([a-z]+)","sha256":"[0-9a-f]*",.*\}$/\2|\1/p' /var/lib/kubewright/ledger.jsonl | sed 's/\\\(.\)/\1/g' | sort -u)
kw_places() { printf %s "$places" | grep "$1" '^(file|program)[|]/'; }
kw_states() { while IFS='|' read -r what path; do printf '%s\t' "$path"; kw_now "$what" "$path"; echo; done; }
# The parts of a pipe run at the same time, and the last line about a path counts.
{
  printf '##containers %s\n' "$(kw_shims | wc -w)"
  printf '##others %s\n' "$(kw_others)"
  kw_places -aE | kw_files
} | { states=$(kw_places -avE | kw_states); cat; printf '%s\n' "$states"; }
printf '##uploads %s\n' "$uploads"
{ kw_kept_copies; kw_snapshot_folders; kw_kubespray_backups; kw_admin_copies; } | sed 's/^/##copy /'
}
)
printf '\n%s %s\n' "$kw_mark" ledger
# lock
IFS= read -r line < /var/lib/kubewright/lock.json && printf '%s\n' "$line" "$kw_now"
printf '\n%s %s\n' "$kw_mark" lock
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
