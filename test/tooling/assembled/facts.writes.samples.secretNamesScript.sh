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
kw_accept='application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadataList'
for f in samples0; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done
kw_ask samples0 '.metadata.namespace|.metadata.name' /api/v1/secrets
read -r code < "$d/samples0.exit" && [ "$code" = 0 ] && awk '-F|' '!seen[$1]++ { print 0, $1, $2 }' "$d/samples0" || echo '0 - failed'
