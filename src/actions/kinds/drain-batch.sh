# Drains several nodes at the same time. Node N has the functions `cordon_N`, `move_dns_N`, `drain_N` and `reopen_N`,
# and the directory `$batch/N`. If a node fails, `failed` there has its output, and all nodes take pods again.

BATCH_SIZE=
OWN_WORDS=
# For the two kubectl processes of a drain, and as much again for the API server next to them.
DRAIN_KIBIBYTES=131072

. "$NODE_FUNCTIONS"
batch=$KW_IN/batch; batch_began=$(date +%s)
at_once=$(($(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo) / DRAIN_KIBIBYTES))
[ "$at_once" -ge 2 ] || at_once=2
# Waits and warnings are shown at once. Other output only explains a failure.
sort_output() {
  while IFS= read -r line; do
    case $line in "$OWN_WORDS"*) printf '%s\n' "$line" ;; *) printf '%s\n' "$line" >&4 ;; esac
  done 4> "$KW_IN/output"
}
on_node() {
  KW_IN=$batch/$2; mkdir -p "$KW_IN"
  ("$1_$2"; : > "$KW_IN/$1") 2>&1 | sort_output
  [ -e "$KW_IN/$1" ] || { cat "$KW_IN/output" >> "$KW_IN/failed"; : > "$batch/failed"; }
}
on_all() {
  index=0
  while [ "$index" -lt "$BATCH_SIZE" ] && { [ "$1" = reopen ] || [ ! -e "$batch/failed" ]; }; do
    on_node "$1" "$index" &
    index=$((index + 1))
    [ $((index % $2)) != 0 ] || wait
  done
  wait
}

# No pod may move to a node that is drained a moment later.
on_all cordon "$at_once"
# CoreDNS has no PodDisruptionBudget, so its replicas move one after another.
on_all move_dns 1
on_all drain "$at_once"
[ ! -e "$batch/failed" ] || on_all reopen "$at_once"
