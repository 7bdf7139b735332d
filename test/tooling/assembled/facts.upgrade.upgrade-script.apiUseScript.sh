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
own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/controller-manager.conf /etc/kubernetes/admin.conf 2> /dev/null)
for part in certificate key; do sed -n "/^ *client-$part-data: */ { s///p; q; }" /etc/kubernetes/admin.conf 2> /dev/null | base64 -d; done > "$d/admin"
api() {
  [ -s "$d/admin" ] || { echo 'there is no /etc/kubernetes/admin.conf' >&2; return 1; }
  curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"
}
own=10.0.0.11:6443
( ( { api -f https://kubernetes/metrics; echo "exit $?"; } | grep -E '^(apiserver_requested_deprecated_apis\{|exit )'
) > "$d/apis" 2> "$d/apis.error" </dev/null; echo $? > "$d/apis.exit" ) &
wait
( ( log=$(sed -n 's/^ *- *"\{0,1\}--audit-log-path=\([^"]*\)"\{0,1\} *$/\1/p' /etc/kubernetes/manifests/kube-apiserver.yaml | head -n 1)
log=/proc/7/root$log
[ -f "$log" ] || { echo 'its API server writes no audit log' >&2; exit 1; }
old=; if grep -qE 'removed_release="(1\.37)"' "$d/apis"; then old=$(ls -t "${log%.*}"-* 2> /dev/null || :); fi
export log old; { timeout $((30 * ${KW_FACTOR:-1})) sh -c 'cat "$log"; for f in $old; do case $f in *.gz) zcat "$f" ;; *) cat "$f" ;; esac; done'; echo "exit $?"; } | grep -E '"k8s.io/removed-release":"(1\.37)"|^exit ' | awk '
function first(name) { return match($0, "\"" name "\":\"[^\"]*\"") ? substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 5) : "" }
/^exit / { if ($2 != 0) print "!incomplete"; next }
{ print first("username") "\t" first("userAgent") "\t" first("requestURI") "\t" substr(first("requestReceivedTimestamp"), 1, 10) }' | sort -u | head -n 100
) > "$d/clients" 2> "$d/clients.error" </dev/null; echo $? > "$d/clients.exit" ) &
wait
printf '{'
for f in apis clients; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in apis clients; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
