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

( ( etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s --command-timeout=$((2 * ${KW_FACTOR:-1}))s -w json member list
) > "$d/members" 2> "$d/members.error" </dev/null; echo $? > "$d/members.exit" ) &
( ( etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s --command-timeout=$((2 * ${KW_FACTOR:-1}))s -w json endpoint health --cluster
) > "$d/health" 2> "$d/health.error" </dev/null; echo $? > "$d/health.exit" ) &
( ( etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s --command-timeout=$((2 * ${KW_FACTOR:-1}))s -w json endpoint status --cluster
) > "$d/status" 2> "$d/status.error" </dev/null; echo $? > "$d/status.exit" ) &
wait

wait
printf '{'
for f in members health status; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in members health status; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
