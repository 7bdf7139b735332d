kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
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

( ( printf '%s\n' '{"apiVersion":"v1","kind":"Service","metadata":{"name":"web","namespace":"shop"}}' | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((30 * ${KW_FACTOR:-1}))s get -f - --ignore-not-found --show-managed-fields -o 'jsonpath={range .items[*]}{.apiVersion}{"\t"}{.kind}{"\t"}{.metadata.namespace}{"\t"}{.metadata.name}{"\t"}{.metadata.uid}{"\t"}{.metadata.resourceVersion}{"\t"}{.metadata.annotations.meta\.helm\.sh/release-namespace}/{.metadata.annotations.meta\.helm\.sh/release-name}{"\t"}{.metadata.annotations.helm\.sh/resource-policy}{"\t"}{.status.readyReplicas}{.status.numberReady}{"\t"}{.spec.replicas}{.status.desiredNumberScheduled}{"\t"}{.spec.persistentVolumeClaimRetentionPolicy.whenDeleted}{"\t"}{range .metadata.managedFields[?(@.manager=="helm")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-set")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-edit")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-patch")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-replace")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-client-side-apply")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.operation=="Apply")]}{.manager}={.fieldsV1}{"\t"}{end}{"\n"}{end}' 2> "$d/complaints" && exit 0
[ -s "$d/complaints" ] && ! grep -vE 'no matches for kind|^ensure CRDs|^Warning:|^[EW][0-9]{4} ' "$d/complaints" >&2
) > "$d/objects" 2> "$d/objects.error" </dev/null; echo $? > "$d/objects.exit" ) &
wait

wait
printf '{'
for f in objects; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in objects; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
