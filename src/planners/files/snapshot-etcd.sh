#!/bin/sh
# Written by kubewright. Takes a snapshot of the etcd member on this control plane every HOURS,
# and keeps the newest ones: snapshot-etcd HOURS KEEP [NODE]
# "snapshot-etcd once KEEP [NODE]" takes one now.
# With the name of this node, it also notes next to each snapshot what a backup needs to know about it.

SNAPSHOT_DIR=
LAST_SNAPSHOT=
# The longest that a control plane waits after it is due, so that not all of them read their databases at once.
SPREAD_SECONDS=60
RETRY_SECONDS=600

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

prune() {
  kw_snapshots | head -n "-$keep" | while read -r old; do
    rm -f "$old" "${old%.db}.encryption.json" "${old%.db}.pki.tar" "${old%.db}.seen"; done
}
take() {
  is_empty; empty=$?
  case $empty in
    0) echo 'no snapshot: etcd has started without the data of the cluster. Older snapshots stay. Run kubewright verify'
      return 1 ;;
    2) echo 'no snapshot: etcd has no quorum, or does not answer'; return 1 ;;
  esac
  # A lower KEEP makes room on a disk that has none for the next snapshot.
  [ ! -d "$dir" ] || prune
  now=$(date -u +%Y-%m-%dT%H%M%SZ) seen=
  [ -z "$node" ] || seen=$(kw_witness "$node")
  kw_snapshot "etcd-$now" can-wait || return 1
  # Also without an answer. Otherwise, the next snapshot would be due at once.
  [ -z "$node" ] || printf '%s\n' "$seen" > "$dir/etcd-$now.seen"
  printf '{"time":"%s","sizeBytes":%s,"kept":%s}\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" \
    "$(stat -c %s "$dir/etcd-$now.db")" "$(kw_snapshots | tail -n "$keep" | wc -l)" > "$dir/new.last"
  mv -f "$dir/new.last" "$LAST_SNAPSHOT"
  prune
}

[ "$every" != once ] || { take; exit; }
sleep "$(($(hostname | cksum | cut -d ' ' -f 1) % SPREAD_SECONDS))"
while :; do
  pause=60
  last=$(kw_snapshots | tail -n 1)
  age=$(($(date +%s) - $(stat -c %Y "$last" 2>/dev/null || echo 0)))
  # A clock that went back makes the age negative. The first upload does not wait for the next interval.
  if [ "$age" -lt 0 ] || [ "$age" -ge "$((every * 3600))" ] || { [ -n "$node" ] && [ ! -e "${last%.db}.seen" ]; }; then
    # Before the control plane has joined, there is no member.
    if [ -e /etc/kubernetes/manifests/etcd.yaml ]; then
      # A new cluster is empty for some seconds. That must not delay its first snapshot.
      take || [ "$empty$last" = 0 ] || pause="$RETRY_SECONDS"
    fi
  fi
  sleep "$pause"
done
