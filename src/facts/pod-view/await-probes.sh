# Waits until every node has a ready probe pod, except silent nodes and nodes that accept no pods.
# It fails when no pod has been created or become ready for a while, and at the latest after `$MOST_SECONDS`.
# If no pod can be created, the wait ends, and `$d/rejected` has the last reason.
# After a list has failed, the endpoint gets its own time, because a server that hangs has used up the first.

NEVER_STARTS=
PRESSURES=
MOST_SECONDS=
# The script then asks why there are no pods at all. The controller normally creates them within a second.
SECONDS_BEFORE_EVENTS=2
SECONDS_BEFORE_NEWS=8
# The wait ends if no API server has listed the pods for this long.
UNANSWERED_SECONDS=12

. "$CLOCK"
all_ready() {
  missing=1; is_listed=
  { . "$LIST"
  } || {
    [ -z "$uses_endpoint" ] || return 1
    uses_endpoint=yes; . "$USE_ENDPOINT"
    clock; listed=$now; all_ready; return
  }
  clock; listed=$now; is_listed=yes
  counts=$(exec awk -F'|' -v d="$d" -v never="^($NEVER_STARTS)\$" -v pressures="$PRESSURES" '
    BEGIN { while ((getline node < (d "/silent")) > 0) settled[node] = 1 }
    FILENAME ~ /probes$/ { pods++; if ($4 == "True" || $5 ~ never) settled[$1] = 1; next }
    !($1 in settled) && $4 !~ pressures { missing++ }
    END { print pods + 0, missing + 0 }' "$d/probes" "$d/nodes")
  missing=${counts#* }; progress=$((${counts% *} - missing))
  [ "$progress" -le "${best:=$progress}" ] || { best=$progress; moved=$now; }
  [ "$missing" = 0 ]
}
is_rejected() {
  [ ! -s "$d/rejected" ] || return 0
  [ $((now - begun)) -ge "$SECONDS_BEFORE_EVENTS" ] && [ ! -s "$d/probes" ] || return 1
  . "$EVENTS" | grep -v 'error looking up service account' | tail -n 1 > "$d/rejected"
  [ -s "$d/rejected" ]
}
clock; begun=$now; listed=$now; moved=$now; best=; most=$(seconds_to_wait); has_told=; uses_endpoint=
until all_ready; do
  clock
  if [ -n "$is_listed" ]; then
    ! is_rejected || exit 1
    [ -n "$has_told" ] || [ $((now - begun)) -lt "$SECONDS_BEFORE_NEWS" ] || { has_told=yes; . "$MEANWHILE"; }
  fi
  [ $((now - moved)) -lt "$most" ] && [ $((now - begun)) -lt $((MOST_SECONDS * ${KW_FACTOR:-1})) ] || exit 1
  [ $((now - listed)) -lt $((UNANSWERED_SECONDS * ${KW_FACTOR:-1})) ] || exit 1
  . "$WATCH"
done
