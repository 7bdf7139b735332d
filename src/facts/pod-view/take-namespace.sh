# Creates a namespace and sets `$ns` to its name, or exits if another verification has created it and is
# running. If the existing namespace is being deleted or was left behind, the shell first waits for it or deletes it. A
# namespace from this same host was left behind, because a host runs only one script at a time.
# If the namespace stays Terminating, the shell takes the next name.

PROBE_NAMESPACE=
OWN_RUN=
THROUGH=
AT_WORK_EXIT=
GONE_WITHIN_SECONDS=
LEFT_AFTER_SECONDS=
# Each verification that cannot delete its namespace uses one up.
MOST_NAMES=50

age() { echo $(($(date +%s) - $(date -d "$1" +%s))); }
ns="$PROBE_NAMESPACE"; names=1; misses=0; end=$(($(date +%s) + 3 * GONE_WITHIN_SECONDS * ${KW_FACTOR:-1}))
until . "$CREATE_QUICKLY" > "$d/made" || why=$(. "$CREATE" 2>&1); do
  there=$(. "$GET") || exit 1
  IFS='|' read -r run asks since goes troubles version <<END
$there
END
  # The answer to its own request came too late.
  [ "$run|$goes" != "$OWN_RUN|" ] || break
  [ -n "$there" ] || misses=$((misses + 1))
  [ "$misses" -lt 3 ] && [ "$names" -le "$MOST_NAMES" ] \
    && [ "$(date +%s)" -lt "$end" ] || { printf '%s\n' "$why" >&2; exit 1; }
  if [ -z "$there" ]; then continue
  elif [ -z "$goes" ]; then
    if [ "$asks" != "$THROUGH" ] && [ "$(age "$since")" -lt $((LEFT_AFTER_SECONDS * ${KW_FACTOR:-1})) ]; then
      printf '%s|%s|%s\n' "$run" "$asks" "$since"; exit "$AT_WORK_EXIT"; fi
    . "$DELETE" > /dev/null || exit 1
  elif [ -n "$run" ] && [ "$troubles" = NamespaceDeletionDiscoveryFailure ] && [ "${finalized:-}" != "$ns" ]; then
    finalized=$ns
    . "$FINALIZE" || :
  elif [ "$(age "$goes")" -ge $((GONE_WITHIN_SECONDS * ${KW_FACTOR:-1})) ]; then
    names=$((names + 1)); ns="$PROBE_NAMESPACE-$names"
  else . "$AWAIT_GONE" > /dev/null 2>&1 || sleep 1
  fi
done
