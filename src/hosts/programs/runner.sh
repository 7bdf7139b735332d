# The program of a detached run's transient unit: `runner run DIR`, and `runner clean DIR` as `ExecStopPost`, which
# systemd always runs at the end. Inputs and script are removed before `exit` appears, and `exit` is always complete.
# The output goes through a pipe, because SELinux lets `ip` and `iptables` write to no file of the run.

# A process that the script has left behind may keep the pipe open. Its output is copied for this long.
DRAIN_SECONDS=3

. "$PRELUDE"
dir=$2
kw_finish() {
  rm -rf "$dir/in" "$dir/script" "$dir/copier"
  printf '%s\n' "$*" > "$dir/exit.new" && mv "$dir/exit.new" "$dir/exit"
}
if [ "$1" = clean ]; then
  [ -e "$dir/exit" ] || kw_finish killed "$SERVICE_RESULT"
  kw_remove "$dir/in"; kw_remove "$dir/script"
  exit 0
fi
echo $$ > "$dir/pid.new" && mv "$dir/pid.new" "$dir/pid"
read -r run token nonce secs < "$dir/params"
exec 9>> "$RUN/lock"
flock -w "$secs" 9 || { kw_finish busy; exit 0; }
if kw_fenced "$run" "$token"; then kw_finish fenced; exit 0; fi
since=$(kw_uptime)
cd /
kw_script() {
  . "$LIMITED" KW_IN="$dir/in" KW_NONCE="$nonce" KW_RUN="$run" sh "$dir/script" < /dev/null 2>&1 3>&-
  echo $? >&3
  (exec > /dev/null 2>&1 3>&-; sleep $((DRAIN_SECONDS * ${KW_FACTOR:-1}))
    read -r pid < "$dir/copier" && kill -9 "$pid") &
}
kw_copy() { exec sh -c 'trap "" TERM; echo $$ > "$0/copier"; exec cat >> "$0/out"' "$dir" 3>&-; }
status=$(exec 3>&1 9>&-; kw_script | kw_copy)
kw_finish "$(kw_outcome "${status:-137}" "$since" "$secs")"
