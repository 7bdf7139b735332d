# Waits until every node has a ready probe pod, except silent nodes and nodes that accept no pods.
# If no pod can be created, the wait ends, and `$d/rejected` has the last reason.
# After a list has failed, the endpoint gets its own time, because a server that hangs has used up the first.

NEVER_STARTS=
# The script then asks why there are no pods at all. The controller normally creates them within a second.
SECONDS_BEFORE_EVENTS=2
SECONDS_BEFORE_NEWS=8
# The wait ends if no API server has listed the pods for this long.
UNANSWERED_SECONDS=12

. "$CLOCK"
never_starts() { case " $NEVER_STARTS " in *" $1 "*) ;; *) return 1 ;; esac; }
all_ready() {
  missing=1; is_listed=
  { . "$LIST"
  } || {
    [ -z "$uses_endpoint" ] || return 1
    uses_endpoint=yes; . "$USE_ENDPOINT"
    clock; listed=$now; all_ready; return
  }
  clock; listed=$now; is_listed=yes; missing=0; settled=' '
  while IFS='|' read -r node _ _ state; do
    case $state in True*) ;; *) never_starts "${state##*|}" || continue ;; esac
    settled="$settled$node "
  done < "$d/probes"
  while IFS='|' read -r node _ _ conditions; do
    case $settled in *" $node "*) continue ;; esac
    is_silent "$node" || takes_none "$conditions" || missing=$((missing + 1))
  done < "$d/nodes"
  [ "$missing" = 0 ]
}
is_rejected() {
  [ ! -s "$d/rejected" ] || return 0
  [ $((now - begun)) -ge "$SECONDS_BEFORE_EVENTS" ] && [ ! -s "$d/probes" ] || return 1
  . "$EVENTS" | grep -v 'error looking up service account' | tail -n 1 > "$d/rejected"
  [ -s "$d/rejected" ]
}
clock; begun=$now; listed=$now; most=$(seconds_to_wait); has_told=; uses_endpoint=
until all_ready; do
  clock
  if [ -n "$is_listed" ]; then
    ! is_rejected || exit 1
    [ -n "$has_told" ] || [ $((now - begun)) -lt "$SECONDS_BEFORE_NEWS" ] || { has_told=yes; . "$MEANWHILE"; }
  fi
  [ $((now - begun)) -lt "$most" ] && [ $((now - listed)) -lt $((UNANSWERED_SECONDS * ${KW_FACTOR:-1})) ] || exit 1
  . "$WATCH"
done
