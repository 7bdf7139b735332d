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
( ( curl -sS --noproxy '*' --connect-timeout $((5 * ${KW_FACTOR:-1})) --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --resolve api.example.com:6443:10.0.0.11 -w '\n%{http_code}' https://api.example.com:6443/readyz
) > "$d/api.cp-1" 2> "$d/api.cp-1.error" </dev/null; echo $? > "$d/api.cp-1.exit" ) &
( ( curl -sS --noproxy '*' --connect-timeout $((5 * ${KW_FACTOR:-1})) --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --resolve api.example.com:6443:10.0.0.11 -w '\n%{http_code}' https://api.example.com:6443/readyz
) > "$d/api.virtual_address" 2> "$d/api.virtual_address.error" </dev/null; echo $? > "$d/api.virtual_address.exit" ) &
( ( [ -f /etc/kubernetes/admin.conf ] && mkdir "$d/of-kubelets" && cd "$d/of-kubelets" || exit 0
own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/controller-manager.conf /etc/kubernetes/admin.conf 2> /dev/null)
for part in certificate key; do sed -n "/^ *client-$part-data: */ { s///p; q; }" /etc/kubernetes/admin.conf 2> /dev/null | base64 -d; done > "$d/admin"
api() {
  [ -s "$d/admin" ] || { echo 'there is no /etc/kubernetes/admin.conf' >&2; return 1; }
  curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"
}
api --parallel --max-time $((3 * ${KW_FACTOR:-1})) --retry 2 --retry-max-time $((3 * ${KW_FACTOR:-1})) -o ./10.0.0.11 https://kubernetes/api/v1/nodes/10.0.0.11/proxy/healthz
grep -H . -- *
for node in 10.0.0.11; do [ -s "./$node" ] || echo "$node"; done
) > "$d/kubelets" 2> "$d/kubelets.error" </dev/null; echo $? > "$d/kubelets.exit" ) &
( ( n=0
while :; do
  out=$(printf 'show stat\n' | socat -t $((2 * ${KW_FACTOR:-1})) - UNIX-CONNECT:/run/kubewright/api-proxy.sock) || exit $?
  case "$out" in *INI,*) ;; *) break ;; esac
  n=$((n + 1)); [ "$n" -lt $((32 * ${KW_FACTOR:-1})) ] || break
  sleep 0.25
done
printf '%s\n' "$out"
) > "$d/proxy" 2> "$d/proxy.error" </dev/null; echo $? > "$d/proxy.exit" ) &
wait

wait
printf '{'
for f in api.cp-1 api.virtual_address kubelets proxy; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in api.cp-1 api.virtual_address kubelets proxy; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
