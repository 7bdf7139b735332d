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
BODIES=H4sIAAAAAAAAA8srzcnhAgBukZHUBQAAAA==
AT_ONCE=10
ANSWER_SECONDS=35
LAST_START_SECONDS=25

printf %s "$BODIES" | base64 -d | gzip -d > "${d:?}/bodies" || exit 1
last_start=$(($(date +%s) + LAST_START_SECONDS * ${KW_FACTOR:-1}))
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
request() {
  [ "$(date +%s)" -lt "$last_start" ] || return 0
  send "$@" > "$d/line.$1" &
  [ $((($1 + 1) % AT_ONCE)) != 0 ] || wait
}
request 0 PATCH 'https://kubernetes/api/v1/secrets/a?dryRun=All' -H 'accept: */*'
wait
cat "$d"/line.* | gzip -1 | base64 -w0
