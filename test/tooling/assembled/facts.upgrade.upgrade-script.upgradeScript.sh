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
( ( df -Pk /var/lib /etc/kubernetes | awk 'NR > 1 { print $4 "|" $6 }'
) > "$d/space" 2> "$d/space.error" </dev/null; echo $? > "$d/space.exit" ) &
( ( du -sk /var/lib/etcd/member | cut -f 1
) > "$d/etcd" 2> "$d/etcd.error" </dev/null; echo $? > "$d/etcd.exit" ) &
( ( { api -f https://kubernetes/metrics; echo "exit $?"; } | grep -E '^(apiserver_requested_deprecated_apis\{|exit )'
) > "$d/apis" 2> "$d/apis.error" </dev/null; echo $? > "$d/apis.exit" ) &
( ( etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s -w json member list
) > "$d/members" 2> "$d/members.error" </dev/null; echo $? > "$d/members.exit" ) &
( ( printf %s '{"apiVersion":"kubeadm.k8s.io/v1beta4","kind":"UpgradeConfiguration","node":{"imagePullPolicy":"Never"}}' > "$d/upgrade.yaml"
timeout $((40 * ${KW_FACTOR:-1})) env -i PATH="$PATH" HOME=/root LC_ALL=C kubeadm upgrade node phase preflight --config "$d/upgrade.yaml" > "$d/checks" 2>&1 && exit 0
grep -qxF 'unknown flag: --config' "$d/checks" && exit 0
grep -F '[ERROR ' "$d/checks" || { tail -n 2 "$d/checks" | head -n 1 >&2; exit 1; }
) > "$d/kubeadm" 2> "$d/kubeadm.error" </dev/null; echo $? > "$d/kubeadm.exit" ) &
( ( kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
printf '%s\n' '{"apiVersion":"batch/v1","kind":"Job","metadata":{"generateName":"upgrade-health-check-","namespace":"kube-system"},"spec":{"backoffLimit":0,"template":{"spec":{"restartPolicy":"Never","securityContext":{"runAsUser":999,"runAsGroup":999,"runAsNonRoot":true},"tolerations":[{"key":"node-role.kubernetes.io/control-plane","effect":"NoSchedule"}],"containers":[{"name":"upgrade-health-check","image":"registry.k8s.io/pause:3.10","args":["-v"]}]}}}}' '{"apiVersion":"v1","kind":"Pod","metadata":{"generateName":"upgrade-health-check-","namespace":"kube-system"},"spec":{"restartPolicy":"Never","securityContext":{"runAsUser":999,"runAsGroup":999,"runAsNonRoot":true},"tolerations":[{"key":"node-role.kubernetes.io/control-plane","effect":"NoSchedule"}],"containers":[{"name":"upgrade-health-check","image":"registry.k8s.io/pause:3.10","args":["-v"]}]}}' |
  kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((40 * ${KW_FACTOR:-1}))s create --dry-run=server --validate=false -f - > /dev/null 2> "$d/rejection" && exit 0
grep -m 1 -A 5 -E '^(Error from server|The .* is invalid)' "$d/rejection" || { cat "$d/rejection" >&2; exit 1; }
) > "$d/job" 2> "$d/job.error" </dev/null; echo $? > "$d/job.exit" ) &
wait
( ( log=$(sed -n 's/^ *- *"\{0,1\}--audit-log-path=\([^"]*\)"\{0,1\} *$/\1/p' /etc/kubernetes/manifests/kube-apiserver.yaml | head -n 1)
[ -f "$log" ] || { echo 'its API server writes no audit log' >&2; exit 1; }
old=; if grep -qE 'removed_release="(1\.37)"' "$d/apis"; then old=$(ls -t "${log%.*}"-* 2> /dev/null || :); fi
export log old; { timeout $((30 * ${KW_FACTOR:-1})) sh -c 'cat "$log"; for f in $old; do case $f in *.gz) zcat "$f" ;; *) cat "$f" ;; esac; done'; echo "exit $?"; } | grep -E '"k8s.io/removed-release":"(1\.37)"|^exit ' | awk '
function first(name) { return match($0, "\"" name "\":\"[^\"]*\"") ? substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 5) : "" }
/^exit / { if ($2 != 0) print "!incomplete"; next }
{ print first("username") "\t" first("userAgent") "\t" first("requestURI") "\t" substr(first("requestReceivedTimestamp"), 1, 10) }' | sort -u | head -n 100
) > "$d/clients" 2> "$d/clients.error" </dev/null; echo $? > "$d/clients.exit" ) &
wait
printf '{'
for f in space etcd apis members kubeadm job clients; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in space etcd apis members kubeadm job clients; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
