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
{ for f in pods.kube-system; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask pods.kube-system '.status.conditions[type=Ready].status|.metadata.name|.spec.nodeName|.status.containerStatuses.0.state.waiting.reason|.status.containerStatuses.0.lastState.terminated.reason|.status.conditions[type=Ready].lastTransitionTime|.status.initContainerStatuses[ready=].name+.spec.containers.0.name' /api/v1/namespaces/kube-system/pods
} &
( ( { timeout -k 1 $((40 * ${KW_FACTOR:-1})) sh -c 'kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null
kw_pids() {
  begin=$(printf %.15s "$1"); network=$(readlink /proc/self/ns/net)
  for process in /proc/[0-9]*; do
    { read -r name < "$process/comm"; } 2>/dev/null || continue
    [ "$name" = "$begin" ] && [ "$(readlink "$process/ns/net")" = "$network" ] || continue
    kw_foreign "$process" && continue
    program=$(readlink "$process/exe") || continue
    program=${program%" (deleted)"}
    [ "${program##*/}" = "$1" ] && printf '\''%s '\'' "${process##*/}"
  done
  return 0
}
kw_works() {
  at=$(sed -n '\''/^ *host: */ { s///p; q; }'\'' "/etc/kubernetes/manifests/$1.yaml" 2> /dev/null) || :
  case $at in '\'''\'') at=127.0.0.1 ;; *:*) at="[$at]" ;; esac
  case $1 in
    kubelet) at=http://127.0.0.1:10248/healthz ;;
    etcd) at=http://127.0.0.1:2381/readyz ;;
    kube-apiserver) at=https://$at:6443/readyz ;;
    kube-controller-manager) at=https://$at:10257/healthz ;;
    kube-scheduler) at=https://$at:10259/healthz ;;
  esac
  case $(curl -q -gsk --noproxy '\''*'\'' --max-time $((2 * ${KW_FACTOR:-1})) -o /dev/null -w '\''%{http_code}'\'' "$at") in
    200 | 401 | 403) ;;
    *) return 1 ;;
  esac
}
kw_last_error() {
  awk '\''/^F[0-9]+ |^panic|^Error: |^containerd: |"level":"(fatal|panic)"|level=fatal|command failed|ALERT/ { fatal = $0 } /^E[0-9]+ |"level":"(error|warn)"|level=error|ERROR|[Ee]rror|[Ff]ailed|forbidden/ && !/^I[0-9]+ |"level":"info"|level=info/ { error = $0 } NF { last = $0 }
    END { line = fatal != "" ? fatal : error != "" ? error : last; if (line != "") print substr(line, 1, 2000) }'\''
}
kw_unit_error() { journalctl --no-pager -q -o cat -b -n 60 "_SYSTEMD_UNIT=$1" 2> /dev/null | kw_last_error; }
kw_pod_error() { tail -n 200 "$1" 2> /dev/null | cut -d'\'' '\'' -f4- | kw_last_error; }
kw_unit_refusal() {
  case $(systemctl show -p LoadState,ConditionResult,ConditionTimestampMonotonic,AssertResult,Result "$1" | tr '\''\n'\'' '\'' '\'') in
    *LoadState=masked*) echo '\''the unit is masked'\'' ;;
    *LoadState=bad-setting* | *LoadState=error*) systemctl show -p LoadError --value "$1" ;;
    *Result=resources*) journalctl --no-pager -q -o cat -b -n 20 _PID=1 "UNIT=$1" | grep -v "'\''start.*'\'' task\|Failed to start" |
      grep '\''Failed to'\'' | tail -n 1 ;;
    *Monotonic=0*) ;;
    *Result=no*) systemctl cat "$1" 2> /dev/null | awk '\''/^# \// { file = $2 }
      /^ *(Condition|Assert)/ { all = all ", " $0 " in " file } END { print "a start condition is not met:" substr(all, 2) }'\'' ;;
  esac
}
age() {
  for p in $2; do
    awk -v name="$1" '\''NR == FNR { up = $1; next }
      { sub(/^.*\) /, ""); printf "age|%s|%d\n", name, up - $20 / 100 }'\'' \
      /proc/uptime "/proc/$p/stat"
  done
}
telling() { grep -avE '\''Health check error|node [^ ]+ not found|ContainerStatus from runtime|DeleteContainer|(rejected connection|TLS handshake error).*(EOF|reset by peer|HTTP request)'\'' | kw_last_error; }
unit_quote() { journalctl --no-pager -q -o cat -b "$2" "_SYSTEMD_UNIT=$1" | tail -n 60 | telling; }
pod_quote() { tail -n 200 "$1" | awk -v since="$2" '\''$1 "" >= since'\'' | cut -d'\'' '\'' -f4- | telling; }
is_ill=
for unit in containerd.service kubelet.service kubewright-api-proxy.service; do
  pid=$(systemctl show -p MainPID --value "$unit")
  if [ "$pid" != 0 ]; then age "$unit" "$pid"; else is_ill=yes; echo "refusal|$unit|$(kw_unit_refusal "$unit")"; fi
  [ "$(systemctl show -p NRestarts --value "$unit")" = 0 ] || echo "restarted|$unit"
  since=--lines=60; [ "$pid" = 0 ] || since=--since=-2min
  echo "error|$unit|$(unit_quote "$unit" "$since")"
done
kw_works kubelet && echo '\''works|kubelet.service'\'' || is_ill=yes
crictl --runtime-endpoint unix:///run/containerd/containerd.sock --timeout 3s version > /dev/null && echo '\''works|containerd.service'\'' || is_ill=yes
if ! systemctl -q is-active kubelet.service; then
  kw_kubelet_data=$(sed -n '\''s/^ExecStart=.* --root-dir=\([^ ]*\).*/\1/p'\'' /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 2>/dev/null) || :; [ -n "$kw_kubelet_data" ] || kw_kubelet_data=/var/lib/kubelet
  [ -d "$kw_kubelet_data/pods" ] || echo '\''gone|kubelet.service'\''
fi
if ! systemctl -q is-active containerd.service; then
  root=$(containerd config dump | sed -n "s/^root = ['\''\"]\(.*\)['\''\"]$/\1/p")
  [ -z "$root" ] || [ -d "$root/io.containerd.content.v1.content" ] || echo '\''gone|containerd.service'\''
fi
for name in etcd kube-proxy; do
  [ -z "$(crictl --timeout 3s pods -q --state ready --name "^$name-" || echo unknown)" ] || continue
  journalctl --no-pager -q -o cat -b --since=-3min _SYSTEMD_UNIT=containerd.service |
    grep "RunPodSandbox for .*ame:[^a-z]*$name-.*kube-system.* failed" | tail -n 2 | cut -c 1-2000 | sed '\''s/^/sandbox|/'\''
done
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
  age "$name" "$(kw_pids "$name")"
  if kw_works "$name"; then echo "works|$name"; continue; fi
  is_ill=yes
  ! changed=$(stat -c %Z "/etc/kubernetes/manifests/$name.yaml") || echo "manifest|$name|$changed"
  for id in $(crictl --timeout 3s ps -a -q --name "^$name\$" | head -n 2); do
    line=$(crictl inspect -o go-template --template '\''{{.status.state}}|{{.status.exitCode}}|{{.status.reason}}|{{.status.startedAt}}|{{.status.finishedAt}}|{{.status.logPath}}'\'' "$id") || continue
    since=; case $line in CONTAINER_RUNNING*) since=$(date -d '\''-2 min'\'' +%FT%T) ;; esac
    printf '\''container|%s|%s|%s\n'\'' "$name" "${line%|*}" "$(pod_quote "${line##*|}" "$since")"
  done
done
if [ -n "$is_ill" ]; then
if [ ! -e /etc/kubernetes/pki/ca-rotation ] && command -v openssl > /dev/null; then
PKI_DIR=/etc/kubernetes/pki

judge() {
  of_certificate=$(printf '\''%s\n'\'' "$1" | openssl x509 -noout -pubkey) || { echo certificate; return; }
  of_key=$(printf '\''%s\n'\'' "$2" | openssl pkey -pubout) || { echo key; return; }
  if [ "$of_certificate" != "$of_key" ]; then echo unpaired
  elif [ -n "$3" ] && openssl x509 -noout -in "$3" &&
    ! printf '\''%s\n'\'' "$1" | openssl verify -no_check_time -partial_chain -CAfile "$3" > /dev/null; then echo unsigned
  fi
}
pair() {
  [ -s "$1" ] && [ -s "$2" ] || return 0
  case $(judge "$(cat "$1")" "$(cat "$2")" "$3") in
    certificate) echo "flaw|$1|unreadable" ;;
    key) echo "flaw|$2|unreadable" ;;
    unpaired) echo "flaw|$1|unpaired"; echo "flaw|$2|unpaired" ;;
    unsigned) echo "flaw|$1|unsigned" ;;
  esac
}
embedded() { sed -n "s/^ *$1-data: *//p" "$2" | base64 -d; }
kubeconfig() {
  ! grep -qs certificate-authority-data "$1" || embedded certificate-authority "$1" | openssl x509 -noout ||
    echo "flaw|$1|unreadable"
  grep -qs client-key-data "$1" || return 0
  case $(judge "$(embedded client-certificate "$1")" "$(embedded client-key "$1")" "$PKI_DIR/ca.crt") in
    '\'''\'') ;;
    unsigned) echo "flaw|$1|unsigned" ;;
    *) echo "flaw|$1|unreadable" ;;
  esac
}
pair /var/lib/kubelet/pki/kubelet-client-current.pem /var/lib/kubelet/pki/kubelet-client-current.pem /etc/kubernetes/pki/ca.crt
pair /etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/ca.key '\'''\''
pair /etc/kubernetes/pki/etcd/ca.crt /etc/kubernetes/pki/etcd/ca.key '\'''\''
pair /etc/kubernetes/pki/front-proxy-ca.crt /etc/kubernetes/pki/front-proxy-ca.key '\'''\''
pair /etc/kubernetes/pki/apiserver.crt /etc/kubernetes/pki/apiserver.key /etc/kubernetes/pki/ca.crt
pair /etc/kubernetes/pki/apiserver-kubelet-client.crt /etc/kubernetes/pki/apiserver-kubelet-client.key /etc/kubernetes/pki/ca.crt
pair /etc/kubernetes/pki/front-proxy-client.crt /etc/kubernetes/pki/front-proxy-client.key /etc/kubernetes/pki/front-proxy-ca.crt
pair /etc/kubernetes/pki/apiserver-etcd-client.crt /etc/kubernetes/pki/apiserver-etcd-client.key /etc/kubernetes/pki/etcd/ca.crt
pair /etc/kubernetes/pki/etcd/server.crt /etc/kubernetes/pki/etcd/server.key /etc/kubernetes/pki/etcd/ca.crt
pair /etc/kubernetes/pki/etcd/peer.crt /etc/kubernetes/pki/etcd/peer.key /etc/kubernetes/pki/etcd/ca.crt
pair /etc/kubernetes/pki/etcd/healthcheck-client.crt /etc/kubernetes/pki/etcd/healthcheck-client.key /etc/kubernetes/pki/etcd/ca.crt
kubeconfig /etc/kubernetes/kubelet.conf
kubeconfig /etc/kubernetes/admin.conf
kubeconfig /etc/kubernetes/controller-manager.conf
kubeconfig /etc/kubernetes/scheduler.conf
[ ! -s /etc/kubernetes/pki/sa.key ] || openssl pkey -noout -in /etc/kubernetes/pki/sa.key || echo '\''flaw|/etc/kubernetes/pki/sa.key|unreadable'\''
fi
fi
awk -F'\''"'\'' '\''$8 == "file" && $12 != "" { sums[$4] = sums[$4] " " $12 } $8 == "removed" { gone[$4] = 1 }
  END { for (path in sums) if (!(path in gone) && path !~ /[ \\]/) print path sums[path] }'\'' /var/lib/kubewright/ledger.jsonl |
while read -r path sums; do
  if [ "$path" = /etc/hosts ]; then :
  elif [ ! -e "$path" ]; then echo "own|$path|missing"
  else sum=$(sha256sum < "$path"); case $sums in *"${sum%% *}"*) ;; *) echo "own|$path|changed" ;; esac
  fi
done
echo "now|$(date +%s)"'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/node" 2> "$d/node.error" </dev/null; echo $? > "$d/node.exit" ) &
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
( ( [ ! -f /etc/kubernetes/admin.conf ] || api -o /dev/null -w '%{http_code}' https://kubernetes/api/v1/namespaces/kube-system
) > "$d/login" 2> "$d/login.error" </dev/null; echo $? > "$d/login.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s get --consistency=s --prefix --keys-only /registry/clusterrolebindings/ | sed -n '\''s,.*/,,; /^kubeadm:/p; /^cluster-admin$/p'\'''; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/bindings" 2> "$d/bindings.error" </dev/null; echo $? > "$d/bindings.exit" ) &
( ( { timeout -k 1 $((40 * ${KW_FACTOR:-1})) sh -c 'for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
  [ ! -e "/etc/kubernetes/manifests/$name.yaml" ] || continue
  for place in /etc/kubernetes /root /tmp /home /var/tmp /var/backups /opt /srv /mnt /etc /; do
    copy=$(find "$place" -xdev -maxdepth 3 -path /etc/kubernetes/tmp -prune -o -type f -size -64k \
      '\''('\'' -name '\''*.y*ml*'\'' -o -name "*${name#kube-}*" '\'')'\'' -exec grep -lE "^ +component: $name$" {} + | head -n 1)
    [ -z "$copy" ] || { printf '\''%s|%s\n'\'' "$name" "$copy"; break; }
  done
done'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/moved" 2> "$d/moved.error" </dev/null; echo $? > "$d/moved.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'find /etc/kubernetes/manifests -type f -newer /etc/kubewright/applied.json'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/edited" 2> "$d/edited.error" </dev/null; echo $? > "$d/edited.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'stat -c %Y /etc/kubernetes/manifests/etcd.yaml && stat -c %Y /var/lib/etcd/member/wal/*.wal | sort -n | tail -n 1'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/written" 2> "$d/written.error" </dev/null; echo $? > "$d/written.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'stat -c %W /var/lib/etcd/member'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/born" 2> "$d/born.error" </dev/null; echo $? > "$d/born.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c 'ls /var/lib/etcd/member/wal/*.wal > /dev/null || echo none'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/log" 2> "$d/log.error" </dev/null; echo $? > "$d/log.exit" ) &
( ( { timeout -k 1 $((6 * ${KW_FACTOR:-1})) sh -c '{ find -H /var/lib/kubewright/snapshots /var/lib/kubewright/etcd-snapshots -maxdepth 1 -name '\''*.db'\'' ! -name '\''new.*'\'' -printf '\''%p %s %T@\n'\'' 2> /dev/null | sort; :; } | sort -k 3n | tail -n 50'; case $? in 124 | 137) echo 'kubewright: no answer' >&2 ;; esac; } | tail -c 24000
) > "$d/snapshots" 2> "$d/snapshots.error" </dev/null; echo $? > "$d/snapshots.exit" ) &
( ( kw_last_error() {
  awk '/^F[0-9]+ |^panic|^Error: |^containerd: |"level":"(fatal|panic)"|level=fatal|command failed|ALERT/ { fatal = $0 } /^E[0-9]+ |"level":"(error|warn)"|level=error|ERROR|[Ee]rror|[Ff]ailed|forbidden/ && !/^I[0-9]+ |"level":"info"|level=info/ { error = $0 } NF { last = $0 }
    END { line = fatal != "" ? fatal : error != "" ? error : last; if (line != "") print substr(line, 1, 2000) }'
}
kw_unit_error() { journalctl --no-pager -q -o cat -b -n 60 "_SYSTEMD_UNIT=$1" 2> /dev/null | kw_last_error; }
kw_pod_error() { tail -n 200 "$1" 2> /dev/null | cut -d' ' -f4- | kw_last_error; }
renewal() { api -f https://kubernetes/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager | grep -o '"renewTime":"[^"]*"'; }
before=$(renewal) && sleep 3 && [ "$(renewal)" = "$before" ] || exit 0
echo "stale|$(kw_pod_error "$(ls -t /var/log/pods/kube-system_kube-controller-manager-*/kube-controller-manager/*.log | head -n 1)")"
) > "$d/lease.kube-controller-manager" 2> "$d/lease.kube-controller-manager.error" </dev/null; echo $? > "$d/lease.kube-controller-manager.exit" ) &
( ( kw_last_error() {
  awk '/^F[0-9]+ |^panic|^Error: |^containerd: |"level":"(fatal|panic)"|level=fatal|command failed|ALERT/ { fatal = $0 } /^E[0-9]+ |"level":"(error|warn)"|level=error|ERROR|[Ee]rror|[Ff]ailed|forbidden/ && !/^I[0-9]+ |"level":"info"|level=info/ { error = $0 } NF { last = $0 }
    END { line = fatal != "" ? fatal : error != "" ? error : last; if (line != "") print substr(line, 1, 2000) }'
}
kw_unit_error() { journalctl --no-pager -q -o cat -b -n 60 "_SYSTEMD_UNIT=$1" 2> /dev/null | kw_last_error; }
kw_pod_error() { tail -n 200 "$1" 2> /dev/null | cut -d' ' -f4- | kw_last_error; }
renewal() { api -f https://kubernetes/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler | grep -o '"renewTime":"[^"]*"'; }
before=$(renewal) && sleep 3 && [ "$(renewal)" = "$before" ] || exit 0
echo "stale|$(kw_pod_error "$(ls -t /var/log/pods/kube-system_kube-scheduler-*/kube-scheduler/*.log | head -n 1)")"
) > "$d/lease.kube-scheduler" 2> "$d/lease.kube-scheduler.error" </dev/null; echo $? > "$d/lease.kube-scheduler.exit" ) &
wait
( ( kw_last_error() {
  awk '/^F[0-9]+ |^panic|^Error: |^containerd: |"level":"(fatal|panic)"|level=fatal|command failed|ALERT/ { fatal = $0 } /^E[0-9]+ |"level":"(error|warn)"|level=error|ERROR|[Ee]rror|[Ff]ailed|forbidden/ && !/^I[0-9]+ |"level":"info"|level=info/ { error = $0 } NF { last = $0 }
    END { line = fatal != "" ? fatal : error != "" ? error : last; if (line != "") print substr(line, 1, 2000) }'
}
kw_unit_error() { journalctl --no-pager -q -o cat -b -n 60 "_SYSTEMD_UNIT=$1" 2> /dev/null | kw_last_error; }
kw_pod_error() { tail -n 200 "$1" 2> /dev/null | cut -d' ' -f4- | kw_last_error; }
line=$(grep '^[A-Za-z]*|kube-proxy-[a-z0-9]*|' "$d/pods.kube-system" | sort -t '|' -k 1,1 | head -n 1)
[ -n "$line" ] || exit 0
printf '%s\n' "$line"; pod=${line#*|}; containers=${line##*|}
log="https://kubernetes/api/v1/namespaces/kube-system/pods/${pod%%|*}/log?sinceSeconds=360&tailLines=200&limitBytes=200000"
log="$log&container=${containers%% *}"
{ api -f "$log" || api -f "$log&previous=true"; } | kw_last_error
) > "$d/workload.0" 2> "$d/workload.0.error" </dev/null; echo $? > "$d/workload.0.exit" ) &
wait
printf '{'
for f in node services kubeletlog runtimelog containers disks inodes sockets kubeletflags since login bindings moved edited written born log snapshots lease.kube-controller-manager lease.kube-scheduler pods.kube-system workload.0; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in node services kubeletlog runtimelog containers disks inodes sockets kubeletflags since login bindings moved edited written born log snapshots lease.kube-controller-manager lease.kube-scheduler pods.kube-system workload.0; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
