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
SORT_ANSWERS='function tokens(file,   piece, isKey, size, at, sign, goesOn) {
  RS = "\""; depth = 0
  while ((getline piece < file) > 0) {
    if (piece == ":") isKey = 0
    else if (piece != ":{},") {
      if (piece ~ /^: *[tf]/) onFlag(piece ~ /^: *t/)
      size = length(piece)
      for (at = 1; at <= size; at++) {
        sign = substr(piece, at, 1)
        if (sign == ":") isKey = 0
        else if (sign == ",") { isKey = !isArray[depth]; if (!isKey) key[depth]++ }
        else if (sign == "{" || sign == "[") { isKey = sign == "{"; isArray[++depth] = !isKey; key[depth] = 0; onOpen() }
        else if (sign == "}" || sign == "]") { key[depth--] = ""; onClose() }
      }
    }
    goesOn = 0
    while ((getline piece < file) > 0) {
      if (isKey && !goesOn) key[depth] = piece
      goesOn = index(piece, "\\") && match(piece, /\\+$/) && RLENGTH % 2
      onText(piece, isKey, goesOn)
      if (!goesOn) break
    }
  }
}
function encoded(text,   out, at, one) {
  if (!("%" in hex)) for (at = 1; at < 256; at++) hex[sprintf("%c", at)] = sprintf("%%%02X", at)
  for (at = 1; at <= length(text); at++) {
    one = substr(text, at, 1)
    out = out (one ~ /[A-Za-z0-9._~-]/ ? one : hex[one])
  }
  return out
}
function joined(a, b) { return a (a == "" || b == "" ? "" : " ") b }
function cell(column,   at, part, test, entry, out) {
  if (column ~ /^%/) return encoded(cell(substr(column, 2)))
  if ((at = index(column, "+")) > 0) return joined(cell(substr(column, 1, at - 1)), cell(substr(column, at + 1)))
  if (split(column, part, /\[|\]/) == 1) return value[column]
  split(part[2], test, "=")
  for (at = 0; (entry = part[1] "." at) in value; at++)
    if (part[2] == "" || value[entry "." test[1]] == test[2]) out = joined(out, value[entry part[3]])
  return out
}
function row(columns,   count, each, at, text, out) {
  count = split(columns, each, "|")
  for (at = 1; at <= count; at++) {
    text = cell(each[at]); gsub(/[|]/, " ", text); gsub(/\\u003e/, ">", text); gsub(/\\u003c/, "<", text)
    out = out (at > 1 ? "|" : "") text
  }
  split("", value)
  return out
}
function onOpen() {
  place[depth] = depth <= 3 ? "" : place[depth - 1] "." key[depth - 1]
  if (isArray[depth - 1]) value[place[depth]] = ""
}
function onClose() {
  if (depth == 2 && key[1] == "items") print row(rowColumns) >> rowFile
  isComplete = depth == 0
}
function onFlag(isTrue) { if (isTrue) onText("true") }
function onText(text, isKey, goesOn) {
  if (isKey) return
  if (goesOn) { if (length(begun) < 4096) begun = begun substr(text, 1, length(text) - 1) "\""; return }
  if (depth > 2) value[place[depth] "." key[depth]] = begun text
  else if (depth == 2) head[key[2]] = begun text
  begun = ""
}
function rows(file, columns, out) {
  rowColumns = columns; rowFile = out; isComplete = 0; begun = ""; split("", head); split("", value)
  tokens(file); close(file)
  return isComplete && depth == 0
}
function chooseRepeats(   n) {
  if (retries == 0 || (failed && (failed != timedOut || answered < 2))) return
  for (n = 1; n <= requests; n++) {
    if (status[n] == 429) isBusy = 1
    if (status[n] == 429 || (failed && n > answered)) again[asked[n * 3 - 2]] = 1
  }
  if (failed) delete again[asked[answered * 3 + 1]]
}
function copy(file, out,   piece, comma) {
  RS = ","
  while ((getline piece < file) > 0) { printf "%s%s", comma, piece >> out; comma = "," }
  close(file)
}
function markLong(file,   start) {
  RS = "["; getline start < file; close(file)
  if (start !~ /"continue":"[^"]/) return
  print start "[]}" > file; print "yes" > (file ".long")
}
function fail(out, code, why) { exits[out] = code; print why > (out ".error") }
function refused(out, code) { fail(out, 22, "curl: (22) The requested URL returned error: " code) }
BEGIN {
  while ((getline line) > 0) status[++answered] = line
  while ((getline line < failure) > 0) if (complaint !~ /^curl: /) complaint = line
  if (failed) answered--
  requests = split(ENVIRON["asked"], asked, " ") / 3
  chooseRepeats()
  for (n = 1; n <= requests; n++) {
    name = asked[n * 3 - 2]; form = asked[n * 3 - 1]; url = asked[n * 3]; out = d "/" name; body = out "." n
    if (name in again) { print name, form, url; continue }
    if (!(out in exits)) { exits[out] = 0; if (form == "list") printf "{\"items\":[" >> out }
    if (n > answered) fail(out, failed ? failed : 1, complaint)
    else if (status[n] ~ / /) fail(out, 1, substr(status[n], 5))
    else if (status[n] == 429) refused(out, 429)
    else if (form == "lines") { copy(body, out); print "" >> out }
    else if (form == "list") { copy(body, out); printf "%s", (asked[n * 3 + 1] == name ? "," : "]}") >> out }
    else if (status[n] == 410 && retries > 0 && sub(/[?&]continue=.*/, "", url)) {
      printf "" > out; delete exits[out]; isBusy = 1; print name, form, url
    }
    else if (status[n] != 200) refused(out, status[n])
    else if (form == "items") markLong(out)
    else if (form != "object") {
      if (!rows(body, form, out)) { fail(out, 1, "the API server sent an incomplete list"); continue }
      printf "" > body
      print encoded(head["resourceVersion"]) > (out ".version")
      if (head["continue"] == "") continue
      delete exits[out]
      sub(/[?&]continue=.*/, "", url)
      print name, form, url (url ~ /[?]/ ? "&" : "?") "continue=" encoded(head["continue"])
    }
  }
  for (out in exits) print exits[out] > (out ".exit")
  if (isBusy) exit busyExit
}'
API_URL=https://kubernetes
CURL_TIMED_OUT=28
RETRIES=3
BUSY_EXIT=75
PAGE=500

kw_ask() {
  set -f; asked=$*; batch=$d/$1; retries="$RETRIES"
  while [ -n "$asked" ]; do
    set -- $asked; requests=$(($# / 3)); request=0
    while [ "$request" -lt "$requests" ]; do
      request=$((request + 1)); body=$d/$1.$request; url=$API_URL$3
      case $2:$3 in
        object:* | items:*) body=$d/$1 ;;
        list:* | lines:*) ;;
        *'?'*) url="$url&limit=$PAGE" ;;
        *) url="$url?limit=$PAGE" ;;
      esac
      shift 3; set -- "$@" -o "$body" "$url"
    done
    api --fail-early -H "Accept: ${kw_accept:-*/*}" -w '%{http_code}\n' "$@" \
      > "$batch.statuses" 2> "$batch.failure" < /dev/null; failed=$?
    asked=$(export asked; exec awk -v d="$d" -v failed="$failed" -v failure="$batch.failure" -v retries="$retries" \
      -v timedOut="$CURL_TIMED_OUT" -v busyExit="$BUSY_EXIT" "$SORT_ANSWERS" < "$batch.statuses")
    [ "$?" != "$BUSY_EXIT" ] || { retries=$((retries - 1)); sleep 1; }
    [ "$failed" = 0 ] || retries=0
  done
  set +f
}
own=10.0.0.11:6443
kc() { kubectl --kubeconfig "$k" --server https://10.0.0.11:6443 --tls-server-name kubernetes --request-timeout=$((8 * ${KW_FACTOR:-1}))s --cache-dir /run/kubewright/kubectl-cache "$@"; }
embedded() {
  set -- $(exec sed -n "s/^ *$1-data: *//p" "$k")
  [ "$#" = 1 ] && printf %s "$1" | base64 -d && echo
}
take_login() {
  command -v curl > /dev/null && embedded certificate-authority > "$d/authority" &&
    { embedded client-certificate && embedded client-key; } > "$d/admin"
} 2> /dev/null
with_kubectl() {
  while [ "$#" -gt 0 ]; do
    [ "$1" = -o ] || { shift; continue; }
    if said=$(kc get --raw "${3#https://kubernetes}" 2>&1 > "$2"); then echo 200
    else
      said=$(printf '%s\n' "$said" | tail -n 1)
      case $said in
        *'(NotFound)'*) echo '{"kind":"Status","code":404}' > "$2"; echo 404 ;;
        'Error from server'*) printf '500 %s\n' "$said" ;;
        *) echo 000; printf '%s\n' "$said" >&2; return 1 ;;
      esac
    fi
    shift 3
  done
}
with_curl() { curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert "$d/authority" --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"; }
api() { "with_$client" "$@"; }
ask_with() {
  client=$1
  for f in version nodes slices system public manual deployments daemonsets pods tokens validatingwebhookconfigurations mutatingwebhookconfigurations apis requests leases anypolicy; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask version object /version nodes items '/api/v1/nodes?limit=100' slices object '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Dkubernetes' system list /api/v1/namespaces/kube-system/configmaps/kubeadm-config system list /api/v1/namespaces/kube-system/configmaps/kubelet-config system list /api/v1/namespaces/kube-system/configmaps/kube-proxy system list /api/v1/namespaces/kube-system/configmaps/coredns system list /api/v1/namespaces/kube-system/configmaps/calico-config system list /api/v1/namespaces/kube-system/configmaps/cilium-config system list /api/v1/namespaces/kube-system/configmaps/kube-router-netpol system list /api/v1/namespaces/kube-system/configmaps/kubewright public list /api/v1/namespaces/kube-public/configmaps/cluster-info manual object '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=endpointslice.kubernetes.io%2Fmanaged-by%21%3Dendpointslice-controller.k8s.io' deployments object /apis/apps/v1/namespaces/kube-system/deployments daemonsets object /apis/apps/v1/daemonsets pods items '/api/v1/namespaces/kube-system/pods?limit=100' tokens '.data.token-id|.data.description|.data.expiration' '/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken' validatingwebhookconfigurations .metadata.name /apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations mutatingwebhookconfigurations .metadata.name /apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations apis '.metadata.name|.status.conditions[type=Available].status|%.status.conditions[type=Available].reason' /apis/apiregistration.k8s.io/v1/apiservices requests '%.spec.username|.metadata.creationTimestamp|%.metadata.name|.status.conditions[].type' '/apis/certificates.k8s.io/v1/certificatesigningrequests?fieldSelector=spec.signerName%3Dkubernetes.io%2Fkubelet-serving' leases '.metadata.name|.spec.renewTime' /apis/coordination.k8s.io/v1/namespaces/kube-system/leases anypolicy object '/apis/networking.k8s.io/v1/networkpolicies?limit=1'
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
[ ! -s "$d/nodes.long" ] || { true > "$d/nodes.long"; kw_list nodes application/json '/api/v1/nodes?limit=500' 2> "$d/nodes.error"; echo $? > "$d/nodes.exit"; }
[ ! -s "$d/pods.long" ] || { true > "$d/pods.long"; kw_list pods application/json '/api/v1/namespaces/kube-system/pods?limit=500' 2> "$d/pods.error"; echo $? > "$d/pods.exit"; }
[ ! -s "$d/apis" ] || { kept=$(awk -F'|' '$2 != "" && $2 != "True" { print $1 "|" $3 }' < "$d/apis"); printf '%s\n' "$kept" > "$d/apis"; }
[ ! -s "$d/requests" ] || { kept=$(awk -F'|' '$0 > newest[$1] { newest[$1] = $0 } END { for (user in newest) print newest[user] }' < "$d/requests"); printf '%s\n' "$kept" > "$d/requests"; }
  read -r why < "$d/nodes.error"; read -r code < "$d/nodes.exit"; [ "$code" = 0 ]
}
why='no kubeconfig of an administrator was found'; code=
for k in /etc/kubernetes/file; do
  [ -f "$k" ] || continue
  if take_login && ask_with curl || [ "$code" = 28 ]; then break; fi
  command -v kubectl > /dev/null || { why='there is no kubectl'; continue; }
  if ask_with kubectl; then break; fi
done
[ "$code" = 0 ] || { printf '{"refused":"%s"}\n' "$(printf %s "$why" | base64 -w0)"; exit 0; }
( ( e=$(command -v etcdctl) || e=/proc/7/root/usr/local/bin/etcdctl; [ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }
env -i PATH="$PATH" "$e" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json member list
) > "$d/members" 2> "$d/members.error" </dev/null; echo $? > "$d/members.exit" ) &
( ( e=$(command -v etcdctl) || e=/proc/7/root/usr/local/bin/etcdctl; [ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }
env -i PATH="$PATH" "$e" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json endpoint health --cluster
) > "$d/health" 2> "$d/health.error" </dev/null; echo $? > "$d/health.exit" ) &
( ( e=$(command -v etcdctl) || e=/proc/7/root/usr/local/bin/etcdctl; [ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }
env -i PATH="$PATH" "$e" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json endpoint status --cluster
) > "$d/status" 2> "$d/status.error" </dev/null; echo $? > "$d/status.exit" ) &
( ( cat "$d/system" "$d/public" | sed 's/\\n/\n/g' | sed -nE 's#^[- ]*server: *[\\"]*(https?://[^ "\\]+).*#\1#p; s#^controlPlaneEndpoint: *[\\"]*([^ "\\/]+:[0-9]+).*#https://\1#p' | grep -aE '^https?://[^ ]+$' | sort -u | head -n 16 | {
  while IFS= read -r s; do (
    h=${s#*://}; h=${h%%/*}
    case "$h" in '['*) h=;; *) h=${h%:*};; esac
    case "$h" in *[!0-9.]*)
      found=$(exec timeout $((3 * ${KW_FACTOR:-1})) getent ahosts "$h" 2>/dev/null); addresses=; set -f; IFS='
'
      for line in $found; do addresses="$addresses ${line%% *}"; done
      printf 'name|%s|%s\n' "$h" "$addresses" ;;
    esac
    command -v curl >/dev/null 2>&1 && printf 'answer|%s|%s\n' "$s" "$(exec curl -sk --noproxy '*' -m $((2 * ${KW_FACTOR:-1})) -o /dev/null -w '%{http_code}' "$s/readyz" 2>/dev/null)"
  ) & done; wait; }
) > "$d/servers" 2> "$d/servers.error" </dev/null; echo $? > "$d/servers.exit" ) &
( ( [ ! -s "$d/validatingwebhookconfigurations" ] && [ ! -s "$d/validatingwebhookconfigurations.error" ] && [ ! -s "$d/mutatingwebhookconfigurations" ] && [ ! -s "$d/mutatingwebhookconfigurations.error" ] || kc get validatingwebhookconfigurations,mutatingwebhookconfigurations -o 'go-template={{range .items}}{{$kind := .kind}}{{$configuration := .metadata.name}}{{range .webhooks}}{{if ne .failurePolicy "Ignore"}}{{$kind}}/{{$configuration}}|{{.name}}|{{with .clientConfig.service}}{{.namespace}}/{{.name}}{{end}}|{{with .clientConfig.caBundle}}{{.}}{{end}}|{{range .rules}}{{range .operations}}{{.}},{{end}};{{range .apiGroups}}{{.}},{{end}};{{range .resources}}{{.}},{{end}}|{{end}}{{"\n"}}{{end}}{{end}}{{end}}'
) > "$d/webhooks" 2> "$d/webhooks.error" </dev/null; echo $? > "$d/webhooks.exit" )
( ( [ ! -s "$d/webhooks" ] || cut -d'|' -f3 "$d/webhooks" | grep / | sort -u | head -n 100 | while IFS=/ read -r space name; do
  ready=$(kc get endpointslices -o 'go-template={{range .items}}{{range .endpoints}}{{if .conditions.ready}}ready{{end}}{{end}}{{end}}' -n "$space" -l "kubernetes.io/service-name=$name" </dev/null) && printf '%s/%s|%s\n' "$space" "$name" "$ready"
done
) > "$d/backends" 2> "$d/backends.error" </dev/null; echo $? > "$d/backends.exit" )
wait
printf '{'
for f in version nodes slices system public manual deployments daemonsets pods tokens validatingwebhookconfigurations mutatingwebhookconfigurations apis requests leases anypolicy members health status servers webhooks backends; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in version nodes slices system public manual deployments daemonsets pods tokens validatingwebhookconfigurations mutatingwebhookconfigurations apis requests leases anypolicy members health status servers webhooks backends; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
