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

( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'systemctl show --no-pager -p Id,LoadState,ActiveState,SubState,Result,NRestarts,Job containerd.service kubelet.service kubewright-api-proxy.service'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/services" 2> "$d/services.error" </dev/null; echo $? > "$d/services.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o cat --since '\''-60s'\'' _SYSTEMD_UNIT=kubelet.service | grep -E '\''^[EF][0-9]{4} |^Error|^panic|[Ff]ailed'\'' | cut -c1-2000 | tail -n 30'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/kubeletlog" 2> "$d/kubeletlog.error" </dev/null; echo $? > "$d/kubeletlog.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o cat --since '\''-60s'\'' _SYSTEMD_UNIT=containerd.service | grep -E '\''level=(error|fatal|panic)|trying next host|^containerd: '\'' | cut -c1-2000 | tail -n 30'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/runtimelog" 2> "$d/runtimelog.error" </dev/null; echo $? > "$d/runtimelog.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'kw_last_error() {
  awk '\''/^F[0-9]+ |^panic|^Error: |^containerd: |"level":"(fatal|panic)"|level=fatal|command failed|ALERT/ { fatal = $0 } /^E[0-9]+ |"level":"(error|warn)"|level=error|ERROR|[Ee]rror|[Ff]ailed|forbidden/ && !/^I[0-9]+ |"level":"info"|level=info/ { error = $0 } NF { last = $0 }
    END { line = fatal != "" ? fatal : error != "" ? error : last; if (line != "") print substr(line, 1, 2000) }'\''
}
kw_unit_error() { journalctl --no-pager -q -o cat -b -n 60 "_SYSTEMD_UNIT=$1" 2> /dev/null | kw_last_error; }
kw_pod_error() { tail -n 200 "$1" 2> /dev/null | cut -d'\'' '\'' -f4- | kw_last_error; }
crictl ps | awk '\''{ for (i = 1; i < NF; i++) if ($i == "Running") print "running|" $(i + 1) }'\''
for id in $(crictl ps -a -q --state exited --last 8); do
  line=$(crictl inspect -o go-template --template '\''{{.status.metadata.name}}|{{.status.exitCode}}|{{.status.reason}}|{{.status.logPath}}'\'' "$id") || continue
  printf '\''ended|%s\n'\'' "$line"
  { tail -n 5 "${line##*|}" 2>/dev/null | cut -d'\'' '\'' -f4-; kw_pod_error "${line##*|}"; } | cut -c1-1000 |
    awk '\''!seen[$0]++ { print "log|" $0 }'\''
done'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/containers" 2> "$d/containers.error" </dev/null; echo $? > "$d/containers.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'df -Pk / /etc /run /tmp /usr/local /var/lib /var/lib/containerd /var/lib/etcd /var/lib/kubelet /var/lib/kubewright /var/log | sort -u'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/disks" 2> "$d/disks.error" </dev/null; echo $? > "$d/disks.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'df -Pi / /etc /run /tmp /usr/local /var/lib /var/lib/containerd /var/lib/etcd /var/lib/kubelet /var/lib/kubewright /var/log | sort -u'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/inodes" 2> "$d/inodes.error" </dev/null; echo $? > "$d/inodes.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'command -v ss >/dev/null && { s=$(ss -Hlntup); printf '\''%s\n'\'' "$s" | sed '\''s/^/socket|/'\''; for p in $(printf '\''%s\n'\'' "$s" | grep -o '\''pid=[0-9]*'\'' | cut -d= -f2 | sort -u); do printf '\''unit|%s|%s\n'\'' "$p" "$(tail -n 1 /proc/$p/cgroup)"; done; echo '\''sockets|complete'\''; }'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/sockets" 2> "$d/sockets.error" </dev/null; echo $? > "$d/sockets.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'grep -HsoE -e '\''--[a-z][a-z0-9-]+'\'' /etc/default/kubelet /etc/sysconfig/kubelet /var/lib/kubelet/kubeadm-flags.env /etc/systemd/system/kubelet.service.d/*.conf'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/kubeletflags" 2> "$d/kubeletflags.error" </dev/null; echo $? > "$d/kubeletflags.exit" ) &
( ( date -u -d '-5 min' +%Y-%m-%dT%H:%M:%SZ
) > "$d/since" 2> "$d/since.error" </dev/null; echo $? > "$d/since.exit" ) &
wait

wait
printf '{'
for f in services kubeletlog runtimelog containers disks inodes sockets kubeletflags since; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in services kubeletlog runtimelog containers disks inodes sockets kubeletflags since; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
