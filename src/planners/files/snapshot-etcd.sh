#!/bin/sh
# Written by kubewright. Takes a snapshot of the etcd member on this control plane every HOURS,
# and keeps the newest ones: snapshot-etcd HOURS KEEP [NODE]
# "snapshot-etcd once KEEP [NODE]" takes one now.
# With the name of this node, it also notes next to each snapshot what a backup needs to know about it.

SNAPSHOT_DIR=
LAST_SNAPSHOT=
# One line for kubewright verify. It is in memory, because the disk may be full.
SNAPSHOT_STATE=
# The share of the disk that stays free above the kubelet's eviction threshold. Older snapshots are deleted for it.
# With 0, all KEEP snapshots stay.
RESERVE_PERCENT=
# The longest that a control plane waits after it is due, so that not all of them read their databases at once.
SPREAD_SECONDS=60
RETRY_SECONDS=600
# After a boot or a join, etcd has this long until its silence counts as a failure.
PATIENT_MINUTES=15

set -u
umask 077
export LC_ALL=C
dir="$SNAPSHOT_DIR"
every=$1 keep=$2 node=${3-}

. "$PIDS_SHELL"
. "$SNAPSHOT_SHELL"
. "$SNAPSHOT_ORDER_SHELL"
. "$MEMBER_STATE_SHELL"
. "$IS_EMPTY"

delete() { rm -f "$1" "${1%.db}.encryption.json" "${1%.db}.pki.tar" "${1%.db}.seen"; }
prune() { kw_snapshots | head -n "-$keep" | while read -r old; do delete "$old"; done; }
older() { kw_snapshots | head -n -1; }
# Adds up the sizes of the files that standard input lists.
kibibytes() { xargs -r stat -c %s | awk '{ sum += $1 } END { printf "%.0f\n", sum / 1024 }'; }
larger() { echo "$(($1 > $2 ? $1 : $2))"; }

# Sets, in KiB: `free`, the `least` that must be free at any moment, and the `floor` that must be free at rest.
measure() {
  read -r disk free <<END
$(df -Pk "$dir" | awk 'NR == 2 { print $2, $4 }')
END
  threshold=$(kw_eviction_limit "$dir")
  least=$(larger "$threshold" "$SPARE_KIBIBYTES")
  floor=$(larger "$((threshold + disk * RESERVE_PERCENT / 100))" "$least")
}
# make_room KIB: deletes the oldest snapshots until that much is free. The newest one always stays.
# If other files have filled the disk and all older snapshots would not be enough, it deletes none.
make_room() {
  [ "$((free + $(older | kibibytes)))" -ge "$1" ] || return 1
  for old in $(older); do
    [ "$free" -lt "$1" ] || break
    free=$((free + $(echo "$old" | kibibytes)))
    delete "$old"
  done
}
give_back() { make_room "$floor" || make_room "$least" || :; }
# A disk with room for only one snapshot lends the reserve until the new one has replaced the last.
make_room_for_next() {
  bytes=$(kw_database_bytes); next=$((${bytes:-0} / 1024)); newest=$(kw_snapshots | tail -n 1 | kibibytes)
  measure
  make_room "$((floor + next))" || make_room "$(($(larger "$((floor - newest))" "$least") + next))" || is_slight || {
    echo "no snapshot fits: it needs $((next / 1024)) MiB in $dir, where $((free / 1024)) MiB are free." \
      "$((floor / 1024)) MiB must stay free, which is $RESERVE_PERCENT% of the disk above the eviction threshold"
    return 1
  }
}
# The reserve of a large disk has room for thousands of small snapshots. One that needs at most 1% of the space above
# the threshold is taken, and replaces the oldest.
is_slight() {
  [ "$free" -gt "$((least + 100 * next))" ] || return 1
  keep=$(larger 1 "$(kw_snapshots | wc -l)")
}
# Other files grow between two snapshots too. A member without the data of the cluster deletes nothing.
keep_reserve() {
  [ "$RESERVE_PERCENT" != 0 ] && [ -d "$dir" ] && [ -n "$(older)" ] || return 0
  measure
  [ "$free" -lt "$floor" ] || return 0
  is_empty 2> /dev/null; [ "$?" = 1 ] || return 0
  give_back
  recount
}
recount() {
  kept=$(kw_snapshots | wc -l)
  [ ! -f "$LAST_SNAPSHOT" ] || grep -q "\"kept\":$kept}" "$LAST_SNAPSHOT" \
    || sed -i "s/\"kept\":[0-9]*/\"kept\":$kept/" "$LAST_SNAPSHOT"
}

# Returns 2 if etcd is not ready for a snapshot, and 1 for other failures.
take() {
  is_empty
  case $? in
    0) echo 'no snapshot: etcd has started without the data of the cluster. Older snapshots stay. Run kubewright verify'
      return 2 ;;
    2) echo 'no snapshot: etcd has no quorum, or does not answer'; return 2 ;;
  esac
  mkdir -p "$dir" 2>&1 || return 1
  # A lower KEEP makes room on a disk that has none for the next snapshot.
  prune
  [ "$RESERVE_PERCENT" = 0 ] || make_room_for_next || { keep_reserve; return 1; }
  now=$(date -u +%Y-%m-%dT%H%M%SZ) seen=
  [ -z "$node" ] || seen=$(kw_witness "$node")
  kw_snapshot "etcd-$now" can-wait || return 1
  # Also without an answer. Otherwise, the next snapshot would be due at once.
  [ -z "$node" ] || printf '%s\n' "$seen" > "$dir/etcd-$now.seen"
  printf '{"time":"%s","sizeBytes":%s,"kept":%s}\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" \
    "$(stat -c %s "$dir/etcd-$now.db")" "$(kw_snapshots | tail -n "$keep" | wc -l)" > "$dir/new.last"
  mv -f "$dir/new.last" "$LAST_SNAPSHOT" 2>&1 || return 1
  prune
  keep_reserve
}

is_due() {
  last=; [ ! -d "$dir" ] || last=$(kw_snapshots | tail -n 1)
  age=$(($(date +%s) - $(stat -c %Y "$last" 2>/dev/null || echo 0)))
  # A clock that went back makes the age negative. The first upload does not wait for the next interval.
  [ "$age" -lt 0 ] || [ "$age" -ge "$((every * 3600))" ] || [ ! -s "$LAST_SNAPSHOT" ] \
    || { [ -n "$node" ] && [ ! -e "${last%.db}.seen" ]; }
}
note() {
  [ "$1" != "$state" ] || return 0
  state=$1
  printf '%s\n' "$state" > "$SNAPSHOT_STATE.new" && mv -f "$SNAPSHOT_STATE.new" "$SNAPSHOT_STATE"
}
attempt() {
  why=$(take); result=$?
  [ -z "$why" ] || printf '%s\n' "$why"
  case $result$state in
    0*) note ok; return ;;
    2starting) waited=$((waited + 1)); [ "$waited" -gt "$PATIENT_MINUTES" ] || return 0 ;;
    1*) pause=$RETRY_SECONDS ;;
  esac
  note "failed $(printf %s "$why" | tr '\n' ' ' | tr -cd ' -~' | cut -c 1-300)"
}

[ "$every" != once ] || { take || exit 1; exit 0; }
state='' waited=0
note starting
sleep "$(($(hostname | cksum | cut -d ' ' -f 1) % SPREAD_SECONDS))"
while :; do
  pause=60
  # Before the control plane has joined, there is no member.
  if [ ! -e /etc/kubernetes/manifests/etcd.yaml ]; then :
  elif is_due; then attempt
  else note ok; keep_reserve
  fi
  sleep "$pause"
done
