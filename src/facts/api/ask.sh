# Shell function `kw_ask NAME COLUMNS PATH...`, which needs `api`. The requests follow one another.
# An API server that hangs costs one time limit, however many questions remain, or two if it stops in the middle.
# `kw_accept` may have the media type for all answers.

SORT_ANSWERS=
API_URL=
CURL_TIMED_OUT=
# An API server answers with 429 while it is overloaded, or fills its caches after a start.
RETRIES=3
# Exit code of `$SORT_ANSWERS` if it repeats a question for that reason, or because its token has expired.
BUSY_EXIT=75
# Items in a page, as in kubectl. Only one page of each list is in the node's memory.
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
