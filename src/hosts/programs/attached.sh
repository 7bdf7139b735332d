# Runs a script within the connection. Header: `end run token nonce secs`, text: the script. Only the inputs are
# written to a file system, which is in memory. They are removed before the trailer is sent.
# If this shell was killed, the next run removes them.

read -r end run token nonce secs length inputs || exit 1
dir=$RUN/attached/$$
mkdir -p "$RUN/attached" "$STATE" || exit 1
kw_sweep "$RUN/attached"
trap 'rm -rf "$dir"' EXIT
trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE
rm -rf "$dir"
mkdir -p "$dir" || exit 1
kw_text "$length"
kw_inputs "$dir" "$inputs"
kw_begin "$nonce"
exec 9>> "$RUN/lock"
flock -w "$secs" 9 || kw_end busy
if kw_fenced "$run" "$token"; then kw_end fenced "$(cat "$STATE/lock.json")"; fi
since=$(kw_uptime)
cd /
{ . "$RUN_TEXT"; } 2>&1 9>&-
outcome=$(kw_outcome $? "$since" "$secs")
rm -rf "$dir"
kw_end "$outcome"
