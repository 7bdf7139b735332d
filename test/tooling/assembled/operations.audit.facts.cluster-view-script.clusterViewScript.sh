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
k=/etc/kubernetes/file; own=10.0.0.11:6443
kc() { kubectl --kubeconfig "$k" --server https://10.0.0.11:6443 --tls-server-name kubernetes --request-timeout=$((8 * ${KW_FACTOR:-1}))s --cache-dir /run/kubewright/kubectl-cache "$@"; }
embedded() {
  set -- $(exec sed -n "s/^ *$1-data: *//p" "$k")
  [ "$#" = 1 ] && printf %s "$1" | base64 -d && echo
}
take_login() {
  embedded certificate-authority > "${d:?}/authority" &&
    { embedded client-certificate && embedded client-key; } > "$d/admin"
} 2> /dev/null
( ( SORT_ANSWERS='function tokens(file,   piece, isKey, size, at, sign, goesOn) {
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
api() { curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert "$d/authority" --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"; }
if take_login; then
  for f in rows; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask rows '.data.token-id|.data.description|.data.expiration' '/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken'
  read -r code < "$d/rows.exit"
  case $code in 0 | 28) cat "$d/rows"; cat "$d/rows.error" >&2; exit "$code" ;; esac
fi
kc get -n kube-system secrets --field-selector=type=bootstrap.kubernetes.io/token -o 'jsonpath={range .items[*]}{.data.token-id}{"|"}{.data.description}{"|"}{.data.expiration}{"\n"}{end}'
) > "$d/tokens" 2> "$d/tokens.error" </dev/null; echo $? > "$d/tokens.exit" ) &
( ( e=$(command -v etcdctl) || e=/proc/7/root/usr/local/bin/etcdctl; [ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }
env -i PATH="$PATH" "$e" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json member list
) > "$d/members" 2> "$d/members.error" </dev/null; echo $? > "$d/members.exit" ) &
( ( e=$(command -v etcdctl) || e=/proc/7/root/usr/local/bin/etcdctl; [ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }
env -i PATH="$PATH" "$e" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json endpoint health --cluster
) > "$d/health" 2> "$d/health.error" </dev/null; echo $? > "$d/health.exit" ) &
( ( e=$(command -v etcdctl) || e=/proc/7/root/usr/local/bin/etcdctl; [ -x "$e" ] || { echo 'no etcdctl was found, on the machine or in the image of its member' >&2; exit 127; }
env -i PATH="$PATH" "$e" --endpoints=https://10.0.0.11:6443 --cacert=/etc/kubernetes/file --cert=/etc/kubernetes/file --key=/etc/kubernetes/file --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((5 * ${KW_FACTOR:-1}))s -w json endpoint status --cluster
) > "$d/status" 2> "$d/status.error" </dev/null; echo $? > "$d/status.exit" ) &
( ( printf '%s\n' '' https://10.0.0.11:6443 | grep -aE '^https?://[^ ]+$' | sort -u | head -n 16 | {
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
wait

wait
printf '{'
for f in tokens members health status servers; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in tokens members health status servers; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
