# Shell function `evict`, which fails if pods stay. `kubectl drain` evicts, while the script looks at the pods that
# were there at the start. So it can name what it waits for, and need not wait for objects that only a finalizer keeps.
# Needs `tell`.

NODE=
ENDS=
DRAIN_SECONDS=
IS_CUT_OFF=
# kubectl tries a rejected eviction again after the same time.
LOOK_SECONDS=5

d=$KW_IN
. "$WHY_STAYS"
is_overdue() { [ -n "$IS_CUT_OFF" ] && [ "$(date -d "$deleted" +%s)" -lt "$(date +%s)" ]; }
staying() {
  printf '%s\n' "$pods" | while . "$READ_POD"; do
    case $sort in bare | owned) ;; *) continue ;; esac
    case $first in *"$uid "*) ;; *) continue ;; esac
    [ "$deleted" != - ] && { . "$HAS_ENDED" || is_overdue; } ||
      echo "$uid $pod $sort $taint $phase $deleted $finalizers"
  done
}
explain() { staying | head -n "$1" | while . "$READ_POD"; do printf '%s\n' "pod $pod on $NODE: $(why_stays)"; done; }
unexpected() {
  printf '%s\n' "$first" | while . "$READ_POD"; do
    case "$ENDS" in *" $pod "*) continue ;; esac
    [ "$sort $deleted" != 'bare -' ] || . "$HAS_ENDED" \
      || echo "pod $pod on $NODE has no controller, and the plan did not name it"
  done
}
# The nodes of a batch may queue for one budget. So the time starts again whenever a pod leaves one of them, up to
# what the nodes would have one after another.
note_progress() { [ -z "${batch:-}" ] || touch "$batch/progress"; }
seconds_left() {
  limit=$((DRAIN_SECONDS * ${KW_FACTOR:-1})); deadline=$((began + limit))
  if [ -n "${batch:-}" ] && [ -e "$batch/progress" ]; then
    extended=$(($(date -r "$batch/progress" +%s) + limit)); latest=$((${batch_began:?} + ${BATCH_SIZE:?} * limit))
    [ "$extended" -le "$latest" ] || extended=$latest
    [ "$extended" -le "$deadline" ] || deadline=$extended
  fi
  echo $((deadline - $(date +%s)))
}
round() {
  . "$OWN_URL"
  (. "$EXEC_DRAIN" ${own:+--server "$own" --tls-server-name kubernetes}) > /dev/null 2> "$d/errors" &
  drainer=$!; look=$(($(date +%s) + LOOK_SECONDS))
  while kill -0 "$drainer" 2> /dev/null; do
    sleep 0.2
    [ "$(date +%s)" -ge "$look" ] || continue
    look=$(($(date +%s) + LOOK_SECONDS))
    now=$(. "$LIST_PODS") || continue
    before=$(staying | wc -l); pods=$now; count=$(staying | wc -l)
    [ "$count" -ge "$before" ] || note_progress
    # A node without such pods may not be cordoned yet.
    if [ "$count" = 0 ] && is_cordoned; then kill "$drainer" 2> /dev/null || :
      wait "$drainer" 2> /dev/null || :; . "$WARN_OF_FINALIZERS"; return 0; fi
    [ "$count" = 0 ] || tell "$(explain 1)$([ "$count" = 1 ] || echo " (and $((count - 1)) more)")"
  done
  wait "$drainer"
}
evict() {
  first=$(. "$LIST_PODS") || return 1
  pods=$first
  if unexpected | grep .; then return 1; fi
  began=$(date +%s)
  # kubectl gives up on a pod at the first error that is not about its budget, such as that of a webhook that restarts.
  while left=$(seconds_left); [ "$left" -gt 0 ]; do
    if round "$left"; then note_progress; return 0; fi
    if grep -m 1 'cannot delete' "$d/errors"; then return 1; fi
    pods=$(. "$LIST_PODS") || pods=$first
    if [ -z "$(staying)" ] && is_cordoned; then . "$WARN_OF_FINALIZERS"; return 0; fi
    why=$(explain 1); tell "${why:-the API server}"
    [ "$(seconds_left)" -le 0 ] || sleep 2
  done
  . "$AFTER_TIMEOUT"
}
