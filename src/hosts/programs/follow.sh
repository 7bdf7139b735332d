# `kw_follow OFFSET` prints the output of the run in `$dir` from this byte on, until the run has ended.
# The trailer contains the size of the output, so that the reader knows whether it has everything.

kw_alive() { read -r pid 2>/dev/null < "$dir/pid" && grep -qaF "$dir/runner" "/proc/$pid/cmdline" 2>/dev/null; }
kw_await() {
  tries=0
  until [ -e "$dir/exit" ] || { [ -n "$2" ] && [ -e "$dir/$2" ]; }; do
    tries=$((tries + 1))
    [ "$tries" -lt "$1" ] || kw_end lost
    sleep 0.02
  done
}
kw_follow() {
  read -r run token nonce secs < "$dir/params"
  kw_begin "$nonce"
  kw_await $((500 * ${KW_FACTOR:-1})) pid
  if [ ! -e "$dir/exit" ] && kw_alive; then
    tail -c "+$(($1 + 1))" -f -s 0.02 --pid="$pid" "$dir/out"
  else
    tail -c "+$(($1 + 1))" "$dir/out"
  fi
  kw_await $((1000 * ${KW_FACTOR:-1})) ''
  read -r outcome < "$dir/exit"
  case $outcome in
    fenced) kw_end fenced "$(cat "$STATE/lock.json")" ;;
    *) kw_end "$outcome" "$(stat -c %s "$dir/out")" ;;
  esac
}
