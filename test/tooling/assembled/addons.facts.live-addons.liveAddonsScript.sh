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
own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/controller-manager.conf /etc/kubernetes/admin.conf 2> /dev/null)
for part in certificate key; do sed -n "/^ *client-$part-data: */ { s///p; q; }" /etc/kubernetes/admin.conf 2> /dev/null | base64 -d; done > "$d/admin"
api() {
  [ -s "$d/admin" ] || { echo 'there is no /etc/kubernetes/admin.conf' >&2; return 1; }
  curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"
}
( ( printf '%s\n' '{"apiVersion":"v1","kind":"Service","metadata":{"name":"web","namespace":"shop"}}' | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((30 * ${KW_FACTOR:-1}))s get -f - --ignore-not-found --show-managed-fields -o 'jsonpath={range .items[*]}{.apiVersion}{"\t"}{.kind}{"\t"}{.metadata.namespace}{"\t"}{.metadata.name}{"\t"}{.metadata.uid}{"\t"}{.metadata.resourceVersion}{"\t"}{.metadata.annotations.meta\.helm\.sh/release-namespace}/{.metadata.annotations.meta\.helm\.sh/release-name}{"\t"}{.metadata.annotations.helm\.sh/resource-policy}{"\t"}{.status.readyReplicas}{.status.numberReady}{"\t"}{.spec.replicas}{.status.desiredNumberScheduled}{"\t"}{.spec.persistentVolumeClaimRetentionPolicy.whenDeleted}{"\t"}{range .metadata.managedFields[?(@.manager=="helm")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-set")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-edit")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-patch")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-replace")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.manager=="kubectl-client-side-apply")]}{.manager}={.fieldsV1}{"\t"}{end}{range .metadata.managedFields[?(@.operation=="Apply")]}{.manager}={.fieldsV1}{"\t"}{end}{"\n"}{end}' 2> "$d/complaints" && exit 0
[ -s "$d/complaints" ] && ! grep -vE 'no matches for kind|^ensure CRDs|^Warning:|^[EW][0-9]{4} ' "$d/complaints" >&2
) > "$d/objects" 2> "$d/objects.error" </dev/null; echo $? > "$d/objects.exit" ) &
( ( API_URL=https://kubernetes
CURL_TIMED_OUT=28
LIST_PAGE_SECONDS=30
BUSY_RETRIES=5
LIST_RETRIES=2

kw_list() {
  list_page=$d/$1.page; list_token=; list_pause=0; list_failures=0
  while :; do
    list_status=$(api --max-time "$((LIST_PAGE_SECONDS * ${KW_FACTOR:-1}))" -H "Accept: $2" -w '%{http_code}\n' \
      -o "$list_page" "$API_URL$3${list_token:+&continue=$list_token}" 2> "$list_page.failure" < /dev/null)
    list_exit=$?
    case $list_exit:$list_status in
      0:200)
        [ -n "$list_token" ] || echo "#list $1"
        gzip -1 < "$list_page" | base64 -w 65536 && echo '#page' || return 1
        list_token=$(head -c 4096 "$list_page" | sed -n 's/"items":.*//; s/.*"continue":"\([^"]*\)".*/\1/p')
        list_pause=0
        [ -n "$list_token" ] || return 0 ;;
      0:429)
        [ "$((list_pause += 1))" -le "$BUSY_RETRIES" ] || break
        sleep "$list_pause" ;;
      0:410 | 0:5* | "$CURL_TIMED_OUT":* | 16:* | 18:* | 52:* | 56:* | 92:*)
        [ "$((list_failures += 1))" -le "$LIST_RETRIES" ] || break
        if [ "$list_status" = 410 ]; then list_token=; else sleep 1; fi ;;
      *) break ;;
    esac
  done
  if [ "$list_exit" = 0 ]; then echo "the API server answered with status $list_status for ${3%%[?]*}"
  else cat "$list_page.failure"; fi >&2
  return 1
}
kw_list releases 'application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadataList' '/api/v1/secrets?labelSelector=owner%3Dhelm&limit=500'
) > "$d/releases" 2> "$d/releases.error" </dev/null; echo $? > "$d/releases.exit" ) &
( ( api -f -H 'Accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' https://kubernetes/api
) > "$d/core" 2> "$d/core.error" </dev/null; echo $? > "$d/core.exit" ) &
( ( api -f -H 'Accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' https://kubernetes/apis
) > "$d/groups" 2> "$d/groups.error" </dev/null; echo $? > "$d/groups.exit" ) &
wait

wait
printf '{'
for f in objects releases core groups; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in objects releases core groups; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
