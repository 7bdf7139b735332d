# Sends dry runs of Secrets, several at a time, and prints a line for each: its number, the status, and a text.
# The lines are compressed and in base64. Needs `api` and `$d`. The body of request N is line N of `$BODIES`.

BODIES=
AT_ONCE=10
# A webhook may take 30 s.
ANSWER_SECONDS=35
# No request starts later.
LAST_START_SECONDS=25

printf %s "$BODIES" | base64 -d | gzip -d > "${d:?}/bodies" || exit 1
last_start=$(($(date +%s) + LAST_START_SECONDS * ${KW_FACTOR:-1}))
# A webhook may quote a Secret, so only the API server's own words about it leave the node.
who_rejects() {
  grep -oE -e 'admission webhook ."[a-z0-9.-]+." denied the request' -e 'failed calling webhook ."[a-z0-9.-]+."' \
    -e "(ValidatingAdmissionP|p)olicy '[a-z0-9.-]+'( with binding '[a-z0-9.-]+')? denied request" \
    -e 'policy ."[a-z0-9.-]+." denied request' \
    -e '(exceeded|failed) quota: [a-z0-9.-]+' -e 'namespaces ."[a-z0-9-]+." not found' | head -n 1 | tr -d '\134\n'
}
send() {
  number=$1; method=$2; url=$3; shift 3
  sed -n "$((number + 1))p" "$d/bodies" > "$d/body.$number"
  : > "$d/answer.$number"
  status=$(api --max-time $((ANSWER_SECONDS * ${KW_FACTOR:-1})) -X "$method" -o "$d/answer.$number" \
    --data-binary "@$d/body.$number" -w '%{http_code}' "$@" "$url" 2> /dev/null)
  printf '%s %s ' "$number" "${status:-000}"
  case $status in 2*) ;; *) who_rejects < "$d/answer.$number" ;; esac
  echo; rm -f "$d/answer.$number"
}
# request NUMBER METHOD URL [FLAG OF CURL]...
request() {
  [ "$(date +%s)" -lt "$last_start" ] || return 0
  send "$@" > "$d/line.$1" &
  [ $((($1 + 1) % AT_ONCE)) != 0 ] || wait
}
. "$REQUESTS"
wait
cat "$d"/line.* | gzip -1 | base64 -w0
