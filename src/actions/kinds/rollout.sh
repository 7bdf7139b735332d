# Follows the rollout of a workload. WORKLOAD is `namespace/Kind/name`, and one that does not exist counts as done.
# - `await_rollout SECONDS WORKLOAD`: fails when the rollout has stood still for that long.
# - `is_rolled_out WORKLOAD`: one look. If it fails, `$reached` and `$how_far` are the arguments for `kw_progress`.
# - `note_pods WORKLOAD`: call it before the change, so that pods which are not ready now do not hold up the others.
#
# The controller of a DaemonSet counts the pods of nodes that are down against maxUnavailable, and replaces no working
# pod once they fill it. A look then deletes the next old pods itself (`rollout.awk`).

# Nodes that are down, and whose pods never count.
EXCUSED_NODES=
# Set for a restart. Then no pod from before `note_pods` may be left, unless it has this digest.
RESTARTED_FOR=
# Set if the rollout must also reach the nodes that are down.
NEEDS_EVERY_NODE=
OWN_PREFIX=
WORKLOAD_FIELDS=
POD_FIELDS=
REVISION_FIELDS=
ROLLOUT_JUDGE=

rollout_api() { . "$ROLLOUT_KUBECTL" "$@"; }
choose_workload() {
  space=${1%%/*} name=${1##*/} kind=${1#*/}; kind=${kind%/*} at=$KW_IN/rollout/$1
  [ -d "$at" ] || { mkdir -p "$at"; : > "$at/before"; : > "$at/taken"; : > "$at/revisions"; }
}
read_workload() {
  workload_line=$(rollout_api get "$kind/$name" --ignore-not-found -o "$WORKLOAD_FIELDS") || return 1
  IFS='|' read -r generation observed wanted updated available present strategy most calm kept first selector <<LINE
$workload_line
LINE
}
list_pods() { rollout_api get pods "--selector=${selector%,}" -o "$POD_FIELDS"; }
# The server's table is a hundred times smaller than the Nodes.
# `others` gets the unready workers that others have joined. They come and go at any time, so no plan can name them.
list_unready() {
  rollout_api get nodes --no-headers > "$at/nodes" || return 1
  awk '$2 !~ /^Ready(,|$)/ { print $1 }' "$at/nodes" > "$at/unready"
  : > "$at/entries"
  [ ! -s "$at/unready" ] || . "$LIST_ENTRIES" > "$at/entries" || : > "$at/entries"
  awk -v "mark=^$OWN_PREFIX" 'part == "entries" && sub(mark, "") { own[$1] = 1; marks++ }
    part == "unready" && marks && !($1 in own)' part=entries "$at/entries" part=unready "$at/unready" > "$at/others"
}
# In a restart, only excused nodes may keep old pods.
list_down() {
  : > "$at/unready"; : > "$at/others"
  [ "$kind" = Deployment ] || list_unready || return 1
  { cat "$at/others"; for node in $EXCUSED_NODES; do echo "$node"; done; } > "$at/excused"
  { [ -n "$RESTARTED_FOR" ] || cat "$at/unready"; cat "$at/excused"; } > "$at/down"
  [ -e "$at/first-down" ] || cp "$at/down" "$at/first-down"
}
# Whether a Deployment lacks only pods on other workers that are down. Kubernetes replaces those after five minutes.
lacks_only_lost_pods() {
  [ "$updated" -ge "$wanted" ] && [ "$present" -le "$updated" ] && [ "$available" -gt 0 ] || return 1
  list_unready && [ -s "$at/others" ] && list_pods > "$at/pods" || return 1
  lost_pods=$(awk -F'|' 'part == "others" { other[$1] = 1; next } ($6 in other) && $8 == "" && $10 != "True" { sum++ }
    END { print sum + 0 }' part=others "$at/others" part=pods "$at/pods")
  [ $((available + lost_pods)) -ge "$wanted" ]
}
note_pods() {
  choose_workload "$1"
  read_workload && { [ -z "$workload_line" ] || list_pods > "$at/before"; }
}
judge_pods() {
  list_pods > "$at/pods" || return 1
  [ -n "$RESTARTED_FOR" ] ||
    rollout_api get controllerrevisions "--selector=${selector%,}" -o "$REVISION_FIELDS" > "$at/revisions" || return 1
  calm_since=; [ "$calm" = 0 ] || calm_since=$(date -u -d "$calm seconds ago" +%FT%TZ)
  KW_DIGEST=$RESTARTED_FOR awk -F'|' -v "kind=$kind" -v "name=$name" -v "wanted=$wanted" -v "present=$present" \
    -v "strategy=$strategy" -v "most=$most" -v "calm_since=$calm_since" "$ROLLOUT_JUDGE" \
    part=unready "$at/unready" part=excused "$at/excused" \
    part=down "$at/down" part=first-down "$at/first-down" part=taken "$at/taken" part=revisions "$at/revisions" \
    "partition=$((first + kept))" part=before "$at/before" part=pods "$at/pods" > "$at/verdict"
}
look_at_rollout() {
  read_workload || return 1
  [ -n "$workload_line" ] || { verdict='done'; return 0; }
  [ "$observed" -ge "$generation" ] || { how_far='its controller has not started the rollout'; return 0; }
  reached=$((updated + available)) how_far="of $wanted pods, $updated are new and $available available"
  if [ -z "$RESTARTED_FOR" ]; then
    [ "$strategy" != OnDelete ] || updated=$wanted
    if [ "$updated" -ge "$wanted" ] && [ "$available" -ge "$wanted" ] && [ "$present" -le "$updated" ]; then
      verdict='done'; return 0
    fi
    if [ "$kind" = Deployment ] && lacks_only_lost_pods; then verdict='done'; fi
    [ "$kind" = DaemonSet ] && [ -z "$NEEDS_EVERY_NODE" ] || return 0
  fi
  list_down || return 1
  [ -n "$RESTARTED_FOR" ] || [ -s "$at/down" ] || [ -s "$at/before" ] || return 0
  judge_pods || return 1
  read -r verdict reached how_far < "$at/verdict"
  sed -n 's/^taken //p' "$at/verdict" > "$at/taken"
  due=$(sed -n 's/^delete [^ ]* //p' "$at/verdict")
  [ -n "$due" ] || return 0
  # shellcheck disable=SC2086
  . "$DELETE_PODS" $due > /dev/null || return 1
  awk '$1 == "delete" { print $2 }' "$at/verdict" >> "$at/taken"
}
is_rolled_out() {
  choose_workload "$1"
  verdict=open reached=0
  look_at_rollout 2> "$at/error" || { verdict=open how_far=$(tail -n 1 "$at/error" | cut -c 1-300); }
  [ "$verdict" = 'done' ]
}
follow_rollout() { is_rolled_out "$1" || { kw_progress "$reached" "$how_far"; return 1; }; }
await_rollout() { kw_pause=1 kw_until "$1" "$2" follow_rollout "$2"; }
