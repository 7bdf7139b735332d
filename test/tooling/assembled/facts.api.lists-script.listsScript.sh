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
API_URL=https://kubernetes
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
kw_list nodes application/json '/api/v1/nodes?limit=500' || exit 1
kw_list pods application/json '/api/v1/pods?limit=500' || exit 1
kw_list budgets application/json '/apis/policy/v1/poddisruptionbudgets?limit=500' || exit 1
kw_list volumes application/json '/api/v1/persistentvolumes?limit=500' || exit 1
kw_list daemonSets 'application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadataList' '/apis/apps/v1/daemonsets?limit=500' || exit 1
kw_list namespaces 'application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadataList' '/api/v1/namespaces?limit=500' || exit 1
kw_list services application/json '/api/v1/services?limit=500' || exit 1
kw_list validating application/json '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations?limit=500' || exit 1
kw_list mutating application/json '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?limit=500' || exit 1
kw_list apis application/json '/apis/apiregistration.k8s.io/v1/apiservices?limit=500' || exit 1
