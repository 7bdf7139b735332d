# Shell function `kw_list NAME MEDIA_TYPE PATH?QUERY`, which needs `api`. It prints a list for `ListReader`, and holds
# only one page at a time. The workstation decides whether the list is complete.

API_URL=
CURL_TIMED_OUT=
LIST_PAGE_SECONDS=30
# For each page. The pauses grow from 1 to 5 seconds.
BUSY_RETRIES=5
# For the whole list: after a page that was late or cut off, an error of the server, or an expired token.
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
        # Tokens are in base64 for URLs, and come before the items (apiserver, storage/continue.go).
        list_token=$(head -c 4096 "$list_page" | sed -n 's/"items":.*//; s/.*"continue":"\([^"]*\)".*/\1/p')
        list_pause=0
        [ -n "$list_token" ] || return 0 ;;
      0:429)
        [ "$((list_pause += 1))" -le "$BUSY_RETRIES" ] || break
        sleep "$list_pause" ;;
      # The codes 16 to 92 are curl's for an answer that broke off.
      0:410 | 0:5* | "$CURL_TIMED_OUT":* | 16:* | 18:* | 52:* | 56:* | 92:*)
        [ "$((list_failures += 1))" -le "$LIST_RETRIES" ] || break
        # etcd has compacted the revision of the earlier pages. The rest of a newer one would not fit them.
        if [ "$list_status" = 410 ]; then list_token=; else sleep 1; fi ;;
      *) break ;;
    esac
  done
  if [ "$list_exit" = 0 ]; then echo "the API server answered with status $list_status for ${3%%[?]*}"
  else cat "$list_page.failure"; fi >&2
  return 1
}
