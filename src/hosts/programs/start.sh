# Run directories to keep, apart from that of the current run. Older ones go when a run with a higher number starts.
KEPT_RUNS=20

kw_receive() {
  kw_sweep "$RUN/new"
  kw_remove "$new"
  mkdir -p "$new/in" || exit 1
  kw_file "$new/runner" "$1"
  kw_file "$new/meta" "$2"
  kw_file "$new/script" "$3"
  kw_inputs "$new/in" "$4"
  printf '{"startedAt":"%s",%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$(cat "$new/meta")" > "$new/meta.json"
  printf '%s %s %s %s\n' "$run" "$token" "$nonce" "$secs" > "$new/params"
  rm "$new/meta"
  : > "$new/out"
}
kw_ended_below() {
  for ended in "$1"/*/; do
    [ -e "$ended/exit" ] || return 1
    read -r other number rest < "$ended/params"
    [ "$number" -lt "$token" ] || return 1
  done
}
kw_prune() {
  ls -1t "$RUN/runs" | tail -n +$((KEPT_RUNS + 1)) | while IFS= read -r old; do
    if [ "$old" != "$run" ] && kw_ended_below "$RUN/runs/$old"; then rm -rf "$RUN/runs/$old"; fi
  done
}
kw_refused_before() { grep -qxE 'fenced|busy' "$dir/exit" 2>/dev/null; }
kw_started() {
  [ -e "$dir/params" ] && ! kw_refused_before || return 1
  [ -e "$dir/pid" ] || [ -e "$dir/exit" ] || systemctl is-active --quiet "$unit"
}
kw_start() {
  if kw_fenced "$run" "$token"; then kw_end fenced "$(cat "$STATE/lock.json")"; fi
  [ -d "$RUN/runs/$run" ] || { mkdir -p "$RUN/runs/$run" || exit 1; kw_prune; }
  kw_remove "$dir"
  mv -T "$new" "$dir" || exit 1
  systemd-run --quiet --collect --unit="$unit" --service-type=exec \
    -p UMask=0077 -p StandardInput=null -p StandardOutput=null -p KillMode=control-group -p TimeoutStopSec=10 \
    -p "RuntimeMaxSec=$((secs * 2 + 60))" -p "ExecStopPost=/bin/sh $dir/runner clean $dir" \
    /bin/sh "$dir/runner" run "$dir" < /dev/null 1>&2 8>&- || kw_refused
}
kw_refused() {
  kw_started && return
  rm -rf "$dir"
  kw_end unstarted
}
