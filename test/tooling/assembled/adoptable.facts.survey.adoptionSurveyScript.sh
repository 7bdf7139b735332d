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
kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null
kw_pids() {
  begin=$(printf %.15s "$1"); network=$(readlink /proc/self/ns/net)
  for process in /proc/[0-9]*; do
    { read -r name < "$process/comm"; } 2>/dev/null || continue
    [ "$name" = "$begin" ] && [ "$(readlink "$process/ns/net")" = "$network" ] || continue
    kw_foreign "$process" && continue
    program=$(readlink "$process/exe") || continue
    program=${program%" (deleted)"}
    [ "${program##*/}" = "$1" ] && printf '%s ' "${process##*/}"
  done
  return 0
}
runtime=/proc/$(systemctl show -p MainPID --value containerd.service)/exe
ctl=$(command -v etcdctl)
for p in $(kw_pids etcd); do [ -n "$ctl" ] || ctl=/proc/$p/root/usr/local/bin/etcdctl; done
gateway() {
  said=$(curl -q -gsSf --noproxy '*' --max-time $((5 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/file --cert /etc/kubernetes/file --key /etc/kubernetes/file "$@") || return 1
  printf %s "$said" | tr -d '\n' | sed -e 's/, *"/,"/g' -e 's/"\(dbSize[A-Za-z]*\)":"\([0-9]*\)"/"\1":\2/g'
}
gateway_list() { for url in https://10.0.0.11:6443; do gateway -d '{}' "$url/v3/cluster/member/list" && return 0; done; return 1; }
gateway_each() {
  comma=; printf '['
  for url in $(gateway_list | grep -o '"clientURLs":\[[^]]*' | grep -o 'https://[A-Za-z0-9.:-]*'); do
    one=$("$1" "$url") || continue
    printf '%s%s' "$comma" "$one"; comma=,
  done
  printf ']'
}
health_of() { gateway "$1/health" > /dev/null && printf '{"endpoint":"%s","health":true}' "$1"; }
status_of() { status=$(gateway -d '{}' "$1/v3/maintenance/status") && printf '{"Status":%s}' "$status"; }
gateway_health() { gateway_each health_of; }
gateway_status() { gateway_each status_of; }
( ( find -L /etc/containerd/cri-base.json /etc/kubernetes/manifests/* /etc/containerd/certs.d/*/*.toml /etc/systemd/system/kubelet.service.d/*.conf /run/systemd/system/kubelet.service.d/*.conf /usr/lib/systemd/system/kubelet.service.d/*.conf /etc/default/kubelet /etc/sysconfig/kubelet /etc/resolv.conf /run/systemd/resolve/resolv.conf /etc/kubernetes/file -maxdepth 0 -type f -size -65537c -exec grep -aHZzF -e '' {} +
) > "$d/texts" 2> "$d/texts.error" </dev/null; echo $? > "$d/texts.exit" ) &
( ( find /etc/containerd/cri-base.json /etc/systemd/system/kubelet.service.d/*.conf -maxdepth 0 -type f -perm -004
) > "$d/public" 2> "$d/public.error" </dev/null; echo $? > "$d/public.exit" ) &
( ( kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null
set --; proxies=0
for p in /proc/[0-9]*; do
  read -r n < $p/comm 2>/dev/null || continue
  case "$n" in etcd|kubelet|containerd) ;; *) continue ;; esac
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
) > "$d/processes" 2> "$d/processes.error" </dev/null; echo $? > "$d/processes.exit" ) &
( ( "$runtime" --version
) > "$d/runtime" 2> "$d/runtime.error" </dev/null; echo $? > "$d/runtime.exit" ) &
( ( "$runtime" config default
) > "$d/defaults" 2> "$d/defaults.error" </dev/null; echo $? > "$d/defaults.exit" ) &
( ( "$runtime" config dump
) > "$d/settings" 2> "$d/settings.error" </dev/null; echo $? > "$d/settings.exit" ) &
( ( if [ -n "$ctl" ]; then "$ctl" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json member list; else gateway_list; fi
) > "$d/members" 2> "$d/members.error" </dev/null; echo $? > "$d/members.exit" ) &
( ( if [ -n "$ctl" ]; then "$ctl" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json endpoint health --cluster; else gateway_health; fi
) > "$d/health" 2> "$d/health.error" </dev/null; echo $? > "$d/health.exit" ) &
( ( if [ -n "$ctl" ]; then "$ctl" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json endpoint status --cluster; else gateway_status; fi
) > "$d/status" 2> "$d/status.error" </dev/null; echo $? > "$d/status.exit" ) &
wait

wait
printf '{'
for f in texts public processes runtime defaults settings members health status; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in texts public processes runtime defaults settings members health status; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
