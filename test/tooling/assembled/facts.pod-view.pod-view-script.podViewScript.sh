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
    if (!(out in exits)) exits[out] = 0
    if (n > answered) fail(out, failed ? failed : 1, complaint)
    else if (status[n] == 410 && retries > 0 && sub(/[?&]continue=.*/, "", url)) {
      printf "" > out; delete exits[out]; isBusy = 1; print name, form, url
    }
    else if (status[n] != 200) refused(out, status[n])
    else {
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
      case $3 in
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
kw_started() { printf '##kw %s started %s\n' "$KW_NONCE" "$1"; }
kw_finished() { printf '##kw %s finished %s\n' "$KW_NONCE" "$1"; }
kw_slot() { printf '##kw %s slot %s ' "$KW_NONCE" "$1"; base64 -w0; printf '\n'; }
clean() {
  trap - EXIT
  ns=$(cat "$d/namespace" 2> /dev/null) || ns=kubewright-verify
  { { read -r made < "$d/made"; uid=${made#*'"uid":"'}; [ "$uid" != "$made" ] &&
    api -f --max-time $((2 * ${KW_FACTOR:-1})) -H 'Content-Type: application/json' -X DELETE -d "{\"preconditions\":{\"uid\":\"${uid%%\"*}\"}}" "https://kubernetes/api/v1/namespaces/$ns"; } || kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s delete namespaces --wait=false --selector "kubewright.dev/run"=verify-1; } >/dev/null 2>&1
  api -f --fail-early -X DELETE "https://kubernetes/apis/apps/v1/namespaces/$ns/daemonsets"'?labelSelector=kubewright.dev/run=verify-1' "https://kubernetes/api/v1/namespaces/$ns/pods"'?labelSelector=kubewright.dev/run=verify-1' >/dev/null 2>&1 ||
    kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" delete daemonsets,pods --selector kubewright.dev/run=verify-1 --wait=false >/dev/null 2>&1
  rm -rf "$d" /run/kubewright-verify-1.pid
}
trap clean EXIT
trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE
{ read -r self _ < /proc/self/stat && echo "$self" > /run/kubewright-verify-1.pid; } 2> /dev/null || :
has_others() { grep -qvxF -e ''; }
seconds_to_wait() { if grep -v '|True|' "$d/nodes" | cut -d'|' -f1 | has_others; then
  echo $((15 * ${KW_FACTOR:-1})); else echo $((60 * ${KW_FACTOR:-1})); fi; }
PROBE_PORT=8080
ANSWER_SECONDS_SILENT=4
ANSWER_SECONDS=8

ask_once() {
  mkfifo "$d/forward.$3"; exec 3<> "$d/forward.$3"
  ( trap 'kill "$k"' TERM; kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --namespace "$ns" port-forward --address 127.0.0.1 "pod/$2" :"$PROBE_PORT" >&3 \
    2> "$d/forward.$3.error" & k=$!; wait "$k"; echo ended >&3 ) & forward=$!
  line=$(timeout $((10 * ${KW_FACTOR:-1})) head -n 1 <&3)
  port=${line#*127.0.0.1:}; port=${port%% *}
  case "$port" in
    ''|*[!0-9]*) printf '%s|forward|1|%s\n' "$1" "$(tail -n 1 "$d/forward.$3.error" \
      | base64 -w0)"; kill "$forward" 2>/dev/null; [ "$line" != ended ]; return ;;
  esac
  if [ -s "$d/silent" ]; then seconds=$((ANSWER_SECONDS_SILENT * ${KW_FACTOR:-1}))
  else seconds=$((ANSWER_SECONDS * ${KW_FACTOR:-1})); fi
  node=$1 pod=$2 body=$d/body.$3; n=0; set --
  while IFS='|' read -r query _; do
    set -- "$@" -o "$body.$n" "http://127.0.0.1:$port/dial?$query"; n=$((n + 1))
  done < "$d/ask.$pod"
  curl -sS -g --no-progress-meter --noproxy '*' --max-time "$seconds" --parallel --parallel-immediate \
    -w '%{filename_effective}|%{http_code}|%{exitcode}|%{errormsg}\n' "$@" > "$body.ends" 2> "$body.error"
  kill "$forward" 2>/dev/null
  awk -F'|' -v node="$node" -v body="$body" '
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
}''
  FILENAME == body ".ends" {
    if ($3 == "") code[$1] = ($2 + 0 == 0); else { code[$1] = $3; why[$1] = "curl: (" $3 ") " $4 }
    next
  }
  {
    file = body "." (FNR - 1); text = ""
    if (!(file in code)) code[file] = 1
    if (code[file] != 0) text = why[file]
    else while (length(text) < 4096 && (getline line < file) > 0) text = text line "\n"
    print node "|" $2 "|" code[file] "|" base64(substr(text, 1, 4096))
    if (code[file] ~ /^(7|52|56)$/) is_cut = 1
  }
  END { exit is_cut }' "$body.ends" "$d/ask.$pod"
}

ask_from() {
  ask_once "$1" "$2" "$2.1" > "$d/answer.$2" || ask_once "$1" "$2" "$2.2" > "$d/answer.$2" || :
}
clock() { read -r now _ < /proc/uptime; now=${now%.*}; }
clock; last=$((now + $((180 * ${KW_FACTOR:-1}))))
set -- kubernetes.default.svc.cluster.local %6b%77%01%00%00%01%00%00%00%00%00%00%0a%6b%75%62%65%72%6e%65%74%65%73%07%64%65%66%61%75%6c%74%03%73%76%63%07%63%6c%75%73%74%65%72%05%6c%6f%63%61%6c%00%00%01%00%01 ''
echo 'starting a probe pod on every node'
{ { for f in nodes; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask nodes '.metadata.name|.status.addresses[type=InternalIP].address+.status.addresses[type=ExternalIP].address|.status.conditions[type=Ready].status|.status.conditions[status=True].type' /api/v1/nodes
[ ! -s "$d/nodes.error" ]; } || { own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/admin.conf 2> /dev/null); for f in nodes; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask nodes '.metadata.name|.status.addresses[type=InternalIP].address+.status.addresses[type=ExternalIP].address|.status.conditions[type=Ready].status|.status.conditions[status=True].type' /api/v1/nodes; }; ( ( n=0; batch=

while IFS='|' read -r node addresses rest; do
  case '  ' in *" $node "*) continue ;; esac
  ( curl -sk --noproxy '*' -o /dev/null --connect-timeout $((2 * ${KW_FACTOR:-1})) --max-time $((4 * ${KW_FACTOR:-1})) "https://${addresses%% *}:10250/healthz" || echo "$node" ) & batch="$batch $!"
  n=$((n + 1)); [ $((n % 64)) -ne 0 ] || { wait $batch; batch=; }
done < "$d/nodes"
wait $batch
) > "$d/silent" 2> "$d/silent.error" </dev/null; echo $? > "$d/silent.exit" ); } & silent=$!
( ( PROBE_NAMESPACE=kubewright-verify
OWN_RUN=verify-1
THROUGH=cp-1
AT_WORK_EXIT=75
GONE_WITHIN_SECONDS=20
LEFT_AFTER_SECONDS=120
MOST_NAMES=50

age() { echo $(($(date +%s) - $(date -d "$1" +%s))); }
ns="$PROBE_NAMESPACE"; names=1; misses=0; end=$(($(date +%s) + 3 * GONE_WITHIN_SECONDS * ${KW_FACTOR:-1}))
until sed 's/"kubewright-verify"/"'"$ns"'"/' "$KW_IN/namespace.json" | api -f --max-time $((2 * ${KW_FACTOR:-1})) -H 'Content-Type: application/json' --data-binary @- "https://kubernetes/api/v1/namespaces" 2> /dev/null > "$d/made" || why=$(sed 's/"kubewright-verify"/"'"$ns"'"/' "$KW_IN/namespace.json" | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s create --validate=false --filename - 2>&1); do
  there=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s get namespace "$ns" --ignore-not-found --output 'jsonpath={.metadata.labels.kubewright\.dev/run}|{.metadata.annotations.kubewright\.dev/through}|{.metadata.creationTimestamp}|{.metadata.deletionTimestamp}|{.status.conditions[?(@.status=="True")].type}|{.metadata.resourceVersion}') || exit 1
  IFS='|' read -r run asks since goes troubles version <<END
$there
END
  [ "$run|$goes" != "$OWN_RUN|" ] || break
  [ -n "$there" ] || misses=$((misses + 1))
  [ "$misses" -lt 3 ] && [ "$names" -le "$MOST_NAMES" ] \
    && [ "$(date +%s)" -lt "$end" ] || { printf '%s\n' "$why" >&2; exit 1; }
  if [ -z "$there" ]; then continue
  elif [ -z "$goes" ]; then
    if [ "$asks" != "$THROUGH" ] && [ "$(age "$since")" -lt $((LEFT_AFTER_SECONDS * ${KW_FACTOR:-1})) ]; then
      printf '%s|%s|%s\n' "$run" "$asks" "$since"; exit "$AT_WORK_EXIT"; fi
    kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s delete namespaces --wait=false --selector "kubewright.dev/run"="$run" > /dev/null || exit 1
  elif [ -n "$run" ] && [ "$troubles" = NamespaceDeletionDiscoveryFailure ] && [ "${finalized:-}" != "$ns" ]; then
    finalized=$ns
    printf '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"%s","resourceVersion":"%s"},"spec":{"finalizers":[]}}' "$ns" "$version" |
      kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s replace --raw "/api/v1/namespaces/$ns/finalize" -f - > /dev/null || :
  elif [ "$(age "$goes")" -ge $((GONE_WITHIN_SECONDS * ${KW_FACTOR:-1})) ]; then
    names=$((names + 1)); ns="$PROBE_NAMESPACE-$names"
  else kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s wait --for=delete --timeout=2s namespace "$ns" > /dev/null 2>&1 || sleep 1
  fi
done
echo "$ns" > "$d/namespace"
{ sed 's/"kubewright-verify"/"'"$ns"'"/' "$KW_IN/probe.json" | api -f --max-time $((2 * ${KW_FACTOR:-1})) -H 'Content-Type: application/json' --data-binary @- "https://kubernetes/apis/apps/v1/namespaces/$ns/daemonsets" 2> /dev/null > /dev/null ||
  sed 's/"kubewright-verify"/"'"$ns"'"/' "$KW_IN/probe.json" | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s create --validate=false --filename - || grep -qF '(AlreadyExists)' "$d/create.error"; } && printf %s '{"apiVersion":"v1","kind":"Service","metadata":{"name":"probe","labels":{"app.kubernetes.io/name":"probe","app.kubernetes.io/managed-by":"kubewright"}},"spec":{"ipFamilies":["IPv6"],"selector":{"app.kubernetes.io/name":"probe","app.kubernetes.io/managed-by":"kubewright"},"publishNotReadyAddresses":true,"ports":[{"port":8080}]}}' | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" create --filename -
) > "$d/create" 2> "$d/create.error" </dev/null; echo $? > "$d/create.exit" )
ns=$(cat "$d/namespace" 2> /dev/null) || ns=kubewright-verify
if [ "$(cat "$d/create.exit")" -ne 0 ]; then { sed '/^Warning: /d' | head -c 2000; } < "$d/create.error" > "$d/rejected"
grep -qE 'failed calling webhook|denied the request|denied request|violates PodSecurity|(exceeded|failed) quota|usage per (Container|Pod)|limit to request ratio' "$d/rejected" || { { printf '{'
for f in create; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in create; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
} | kw_slot inside; exit 0; }; fi
wait "$silent"
( ( clock() { read -r now _ < /proc/uptime; now=${now%.*}; }
clock; begun=$now; most=$(seconds_to_wait); wanted=4
answering=$(cut -d'|' -f1 "$d/nodes" | grep -cvxFf "$d/silent")
[ ! -s "$d/silent" ] && [ "$answering" -ge "$wanted" ] || wanted=$answering
while :; do
  out=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((5 * ${KW_FACTOR:-1}))s top nodes --no-headers 2>&1); code=$?
  [ "$code" -eq 0 ] && [ "$(printf '%s\n' "$out" | sed '/<unknown>/d; s/ .*//' | grep -cvxFf "$d/silent")" -ge "$wanted" ] && break
  [ -e "$d/asked.exit" ] && { has_others < "$d/silent" || [ -s "$d/probes.error" ] ||
    grep -qsrE 'tcp.*(timeout|unreachable|no route)|Client.Timeout|^curl: [(]' --include='body.*' "$d"; } && break
  clock
  [ "$code" -ne 0 ] && [ $((now - begun)) -ge $((15 * ${KW_FACTOR:-1})) ] && [ "$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s get apiservice v1beta1.metrics.k8s.io --output 'jsonpath={.status.conditions[?(@.type=="Available")].status}' 2>&1)" != True ] && break
  [ $((now - begun)) -lt "$most" ] || break
  sleep 1
done
printf '%s\n' "$out"; [ "$code" -eq 0 ] || { printf '%s\n' "$out" >&2; exit "$code"; }
) > "$d/top" 2> "$d/top.error" </dev/null; echo $? > "$d/top.exit" ) & top=$!
( ( NEVER_STARTS='ErrImagePull|ImagePullBackOff|ErrImageNeverPull|InvalidImageName'
PRESSURES='DiskPressure|MemoryPressure|PIDPressure|NetworkUnavailable'
MOST_SECONDS=90
SECONDS_BEFORE_EVENTS=2
SECONDS_BEFORE_NEWS=8
UNANSWERED_SECONDS=12

clock() { read -r now _ < /proc/uptime; now=${now%.*}; }
all_ready() {
  missing=1; is_listed=
  { for f in probes dnspods service apis ending policies; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask probes '.spec.nodeName|.metadata.name|.status.podIP|.status.conditions[type=Ready].status|.status.containerStatuses.0.state.waiting.reason' "/api/v1/namespaces/$ns/pods?labelSelector=app.kubernetes.io%2Fname%3Dprobe" dnspods '.spec.nodeName|.metadata.name|.status.podIP|.status.conditions[type=Ready].status|.status.containerStatuses.0.state.waiting.reason' '/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns' service .spec.clusterIP '/api/v1/namespaces/default/services?fieldSelector=metadata.name%3Dkubernetes' apis '.metadata.name|.status.conditions[type=Available].status|.status.conditions[type=Available].message' /apis/apiregistration.k8s.io/v1/apiservices ending '.metadata.name|.metadata.deletionTimestamp|.status.conditions[status=True].message' '/api/v1/namespaces?fieldSelector=status.phase%3DTerminating' policies .metadata.name /apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies
[ ! -s "$d/probes" ] || { kept=$(sort -t'|' -k1,1 < "$d/probes"); printf '%s\n' "$kept" > "$d/probes"; }
[ ! -s "$d/probes.error" ] && [ ! -s "$d/dnspods.error" ] && [ ! -s "$d/service.error" ]
  } || {
    [ -z "$uses_endpoint" ] || return 1
    uses_endpoint=yes; own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/admin.conf 2> /dev/null)
    clock; listed=$now; all_ready; return
  }
  clock; listed=$now; is_listed=yes
  counts=$(exec awk -F'|' -v d="$d" -v never="^($NEVER_STARTS)\$" -v pressures="$PRESSURES" '
    BEGIN { while ((getline node < (d "/silent")) > 0) settled[node] = 1 }
    FILENAME ~ /probes$/ { pods++; if ($4 == "True" || $5 ~ never) settled[$1] = 1; next }
    !($1 in settled) && $4 !~ pressures { missing++ }
    END { print pods + 0, missing + 0 }' "$d/probes" "$d/nodes")
  missing=${counts#* }; progress=$((${counts% *} - missing))
  [ "$progress" -le "${best:=$progress}" ] || { best=$progress; moved=$now; }
  [ "$missing" = 0 ]
}
is_rejected() {
  [ ! -s "$d/rejected" ] || return 0
  [ $((now - begun)) -ge "$SECONDS_BEFORE_EVENTS" ] && [ ! -s "$d/probes" ] || return 1
  kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" get events --field-selector involvedObject.kind=DaemonSet,reason=FailedCreate --output 'jsonpath={range .items[*]}{.message}{"\r"}{end}' | tr '\n\r' ' \n' | grep -v 'error looking up service account' | tail -n 1 > "$d/rejected"
  [ -s "$d/rejected" ]
}
clock; begun=$now; listed=$now; moved=$now; best=; most=$(seconds_to_wait); has_told=; uses_endpoint=
until all_ready; do
  clock
  if [ -n "$is_listed" ]; then
    ! is_rejected || exit 1
    [ -n "$has_told" ] || [ $((now - begun)) -lt "$SECONDS_BEFORE_NEWS" ] || { has_told=yes; kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" get events --field-selector involvedObject.kind=Pod,type=Warning --sort-by .lastTimestamp --output 'jsonpath={range .items[*]}{.involvedObject.name}{"|"}{.message}{"\n"}{end}' | sed -n '/Readiness probe/d; s/^[^|]*|/a probe pod has not started yet: /p' | tail -n 1 >&7; }
  fi
  [ $((now - moved)) -lt "$most" ] && [ $((now - begun)) -lt $((MOST_SECONDS * ${KW_FACTOR:-1})) ] || exit 1
  [ $((now - listed)) -lt $((UNANSWERED_SECONDS * ${KW_FACTOR:-1})) ] || exit 1
  clock() { read -r now _ < /proc/uptime; now=${now%.*}; }
version=; read -r version < "$d/probes.version"
[ -p "$d/events" ] || mkfifo "$d/events"
clock; watched=$now
( set -- -fN https://kubernetes"/api/v1/namespaces/$ns/pods?labelSelector=app.kubernetes.io%2Fname%3Dprobe""&watch=1&timeoutSeconds=3&resourceVersion=$version"; exec curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@" ) > "$d/events" & watch=$!
if [ "$(grep -cE -m "$missing" '"ready":true|ErrImagePull|ImagePullBackOff|ErrImageNeverPull|InvalidImageName' < "$d/events")" -ge "$missing" ]
then kill "$watch"; wait "$watch"
else wait "$watch"; clock; [ $((now - watched)) -ge 3 ] || sleep 1; fi
done
) > "$d/rollout" 2> "$d/rollout.error" </dev/null; echo $? > "$d/rollout.exit" ) 7>&1
( ( [ ! -e "$d/rejected" ] || cat "$d/rejected"
) > "$d/rejection" 2> "$d/rejection.error" </dev/null; echo $? > "$d/rejection.exit" )
( ( ! grep -qvF '|True|' "$d/probes" || kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" get events --field-selector involvedObject.kind=Pod,type=Warning --sort-by .lastTimestamp --output 'jsonpath={range .items[*]}{.involvedObject.name}{"|"}{.message}{"\n"}{end}'
) > "$d/warnings" 2> "$d/warnings.error" </dev/null; echo $? > "$d/warnings.exit" )
( ( kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" get pods --selector app.kubernetes.io/name=probe --sort-by .spec.nodeName --output 'jsonpath={range .items[*]}{.spec.nodeName}{"|"}{.metadata.name}{"|"}{.status.podIPs[*].ip}{"\n"}{end}'
) > "$d/probes6" 2> "$d/probes6.error" </dev/null; echo $? > "$d/probes6.exit" )
( ( kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((15 * ${KW_FACTOR:-1}))s --namespace "$ns" get services --selector app.kubernetes.io/name=probe --output 'jsonpath={.items[0].spec.clusterIP}'
) > "$d/service6" 2> "$d/service6.error" </dev/null; echo $? > "$d/service6.exit" )
echo 'asking from inside the cluster'
( ( route=$(ip -4 route get "$(awk -F'|' '$4 == "True" { print $3; exit }' "$d/probes")"); mtu=0
case $route in
  *' mtu '[0-9]*) mtu=${route##* mtu } ;;
  *' dev '*) route=${route#* dev }; read -r mtu < "/sys/class/net/${route%% *}/mtu" ;;
esac
awk -F'|' -v d="$d" -v service="$(cat "$d/service")" -v name="$1" -v query="$2" -v servers="$3" -v mtu="$mtu" '
BEGIN { dns = 0; pods = 0; while ((getline silent < (d "/silent")) > 0) away[silent] = 1 }
$4 != "True" || $1 in away { next }
FILENAME ~ /dnspods$/ { dnsnode[dns] = $1; dnspod[dns] = $2; dnsaddress[dns++] = $3; next }
{ node[pods] = $1; pod[pods] = $2; address[pods++] = $3 }
END {
  for (full = "hostname"; length(full) < mtu - 28 && length(full) < 9000;) full = full "+"
  for (i = 0; i < pods; i++) {
    out = d "/ask." pod[i]
    print "host=" name "&port=443&request=readyz|name" > out
    print "host=" service "&port=443&request=readyz|service" > out
    for (j = split(servers, server, " "); j > 0; j--)
      print "host=" server[j] "&port=53&protocol=udp&request=" query "|server " server[j] > out
    for (k = 0; k < dns && (k < 8 || k * pods < dns); k++) { j = turn++ % dns; print "host=" dnsaddress[j] "&port=53&protocol=udp&request=" query "|dns " dnspod[j] " " dnsnode[j] > out }
    for (k = 1; k < pods && k <= 8; k++) { j = (i + k) % pods; print "host=" address[j] "&port=8080&request=hostname|peer " node[j] > out }
    j = (i + 1) % pods
    if (j != i && mtu + 0 > 0) print "host=" address[j] "&port=8080&protocol=udp&request=" full "|full " node[j] > out
    close(out)
  }
}' "$d/dnspods" "$d/probes"
awk -F'|' -v d="$d" -v service="$(cat "$d/service6")" '
BEGIN { pods = 0 }
{ file = d "/ask." $2; if ((getline line < file) <= 0) next; close(file); split($3, both, " "); node[pods] = $1; out[pods] = file; address[pods++] = both[2] }
END {
  for (i = 0; i < pods; i++) {
    print "host=" service "&port=8080&request=hostname|service6" >> out[i]
    for (k = 1; k < pods && k <= 8; k++) { j = (i + k) % pods; print "host=" address[j] "&port=8080&request=hostname|peer6 " node[j] >> out[i] }
    close(out[i])
  }
}' "$d/probes6"
n=0
while IFS='|' read -r node pod _; do
  [ ! -f "$d/ask.$pod" ] || { echo "$node|$pod" >> "$d/lane.$((n % 16))"; n=$((n + 1)); }
done < "$d/probes"
for lane in "$d"/lane.*; do
  while IFS='|' read -r node pod; do
    clock; [ "$now" -lt "$last" ] || break
    ask_from "$node" "$pod" < /dev/null
  done < "$lane" &
done 2> /dev/null
wait
cat "$d"/answer.* 2>/dev/null || :
) > "$d/asked" 2> "$d/asked.error" </dev/null; echo $? > "$d/asked.exit" )
[ -z "$top" ] || wait "$top"
{ printf '{'
for f in create nodes silent rollout rejection warnings probes dnspods service apis ending policies probes6 service6 asked top; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in create nodes silent rollout rejection warnings probes dnspods service apis ending policies probes6 service6 asked top; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
} | kw_slot inside
echo 'removing the probe pods'
clean
