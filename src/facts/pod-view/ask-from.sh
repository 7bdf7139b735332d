# `ask_from NODE POD`: opens one connection to the pod through its kubelet, sends all questions at once, and writes
# `$d/answer.POD`. This also works if pods cannot reach one another. The first line of the named pipe has the local
# port, or says that kubectl ended.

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
  node=$1 pod=$2 body=$d/body.$3; n=0; set --
  while IFS='|' read -r query _; do
    set -- "$@" -o "$body.$n" "http://127.0.0.1:$port/dial?$query"; n=$((n + 1))
  done < "$d/ask.$pod"
  curl -sS -g --no-progress-meter --noproxy '*' --max-time "$seconds" --parallel --parallel-immediate \
    -w '%{filename_effective}|%{http_code}|%{exitcode}|%{errormsg}\n' "$@" > "$body.ends" 2> "$body.error"
  kill "$forward" 2>/dev/null
  # Before 7.75, curl prints no exit code and no reason. An adopted node may have such a curl.
  awk -F'|' -v node="$node" -v body="$body" . "$AWK_BASE64"'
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

# An API server closes its connections to the kubelets when it notices that its client certificate is new.
ask_from() {
  ask_once "$1" "$2" "$2.1" > "$d/answer.$2" || ask_once "$1" "$2" "$2.2" > "$d/answer.$2" || :
}
