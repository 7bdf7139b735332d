# `ask_from NODE POD`: opens one connection to the pod through its kubelet and sends all questions at once. This also
# works if pods cannot reach one another. The first line of the named pipe has the local port,
# or says that kubectl ended.

PROBE_PORT=
# Shorter limit if a node is silent. For a while, its API server stays an endpoint of the service, and connections to
# it get no answer.
ANSWER_SECONDS_SILENT=4
ANSWER_SECONDS=8

# `ask_once NODE POD NAME`: fails if the connection has ended by itself. A time limit does not count.
ask_once() {
  mkfifo "$d/forward.$3"; exec 3<> "$d/forward.$3"
  ( trap 'kill "$k"' TERM; . "$FORWARD" "pod/$2" :"$PROBE_PORT" >&3 \
    2> "$d/forward.$3.error" & k=$!; wait "$k"; echo ended >&3 ) & forward=$!
  line=$(timeout $((10 * ${KW_FACTOR:-1})) head -n 1 <&3)
  port=${line#*127.0.0.1:}; port=${port%% *}
  case "$port" in
    ''|*[!0-9]*) printf '%s|forward|1|%s\n' "$1" "$(tail -n 1 "$d/forward.$3.error" \
      | base64 -w0)"; kill "$forward" 2>/dev/null; [ "$line" != ended ]; return ;;
  esac
  if [ -s "$d/silent" ]; then seconds=$((ANSWER_SECONDS_SILENT * ${KW_FACTOR:-1}))
  else seconds=$((ANSWER_SECONDS * ${KW_FACTOR:-1})); fi
  n=0; asked=
  while IFS='|' read -r query question; do
    n=$((n + 1))
    ( curl -sS --noproxy '*' --max-time "$seconds" "http://127.0.0.1:$port/dial?$query" > "$d/body.$3.$n" 2>&1; code=$?
      case $code in 7 | 52 | 56) : > "$d/cut.$3" ;; esac
      { printf '\n%s|%s|%s|' "$1" "$question" "$code"; exec base64 -w0 "$d/body.$3.$n"; } > "$d/got.$3.$n"
    ) & asked="$asked $!"
  done < "$d/ask.$2"
  wait $asked
  kill "$forward" 2>/dev/null
  cat "$d/got.$3."*; echo
  [ ! -e "$d/cut.$3" ]
}

# An API server closes its connections to the kubelets when it notices that its client certificate is new.
ask_from() {
  ask_once "$1" "$2" "$2.1" > "$d/try.$2" || ask_once "$1" "$2" "$2.2" > "$d/try.$2" || :
  cat "$d/try.$2"
}
