# `kw_snapshot NAME [can-wait]`: saves the etcd member at this URL in `NAME.db`.
# A snapshot that can wait fails if the kubelet would evict pods because of it. Others only warn. So do all on a disk
# that is below the threshold already: its kubelet evicts anyway, or has another threshold in its flags.
# Prints the reason if that fails, and then replaces nothing. This is how all snapshots that stay on nodes are made.
#
# A file gets its final name when it is complete and checked. The keys of the cluster are next to it, because a
# rotation or a restore removes old ones from the node. Needs `umask 077` and `kw_pids`.

SNAPSHOT_DIR=
ENCRYPTION_CONFIG=
PKI_DIR=
# Path of the program in the images of etcd. It checks every page of the database.
TOOL=usr/local/bin/etcdutl
# Stays free on the disk, because the data of etcd is usually there too.
SPARE_KIBIBYTES=524288

. "$EVICTION_SHELL"
kw_is_whole() {
  [ "$(head -c -32 "$1" | sha256sum | cut -c 1-64)" = "$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')" ] || return 1
  for p in $(kw_pids etcd); do
    [ ! -x "/proc/$p/root/$TOOL" ] || { "/proc/$p/root/$TOOL" snapshot status "$1" > /dev/null; return; }
  done
}
kw_database_bytes() { . "$ASK_STATUS" | sed -n 's/.*"dbSize":\([0-9]*\).*/\1/p'; }
kw_snapshot() {
  mkdir -p "$SNAPSHOT_DIR"
  # The schedule and an upgrade may want one at the same time.
  (flock 9; kw_save "$@") 9> "$SNAPSHOT_DIR/.lock"
}
kw_save() {
  dir="$SNAPSHOT_DIR"
  # A run that died may have left a part.
  rm -f "$dir"/new.*
  # A member without a quorum may have old data.
  . "$ASK_QUORUM" > /dev/null \
    || { echo 'no snapshot: etcd has no quorum, or does not answer'; return 1; }
  size=$(kw_database_bytes)
  free=$(df -Pk "$dir" | awk 'NR == 2 { print $4 }')
  needed=$((${size:-0} / 1024 + SPARE_KIBIBYTES))
  [ "$free" -ge "$needed" ] || { echo "no snapshot: it needs $needed KiB in $dir, and $free KiB are free"; return 1; }
  limit=$(kw_eviction_limit "$dir"); left=$((free - ${size:-0} / 1024))
  if [ "$left" -lt "$limit" ]; then
    why="$((left / 1024)) MiB would stay free in $dir, and the kubelet evicts pods below $((limit / 1024)) MiB"
    [ -z "${2-}" ] || [ "$free" -lt "$limit" ] \
      || { echo "no snapshot: $why. Free space there, or lower evictionHard of the kubelet for nodefs and imagefs"; return 1; }
    echo "warning: $why"
  fi
  if [ -f "$ENCRYPTION_CONFIG" ]; then cp "$ENCRYPTION_CONFIG" "$dir/new.json" || return 1; fi
  (cd "$PKI_DIR" && tar -cf "$dir/new.tar" ca.* sa.* front-proxy-ca.* etcd/ca.*) || return 1
  . "$SAVE" "$dir/new.db" \
    > "$dir/new.log" 2>&1 || { tail -n 1 "$dir/new.log"; return 1; }
  kw_is_whole "$dir/new.db" || { rm -f "$dir"/new.*; echo 'no snapshot: what etcd wrote is damaged'; return 1; }
  sync "$dir"/new.*
  [ ! -f "$dir/new.json" ] || mv -f "$dir/new.json" "$dir/$1.encryption.json"
  mv -f "$dir/new.tar" "$dir/$1.pki.tar"
  mv -f "$dir/new.db" "$dir/$1.db"
  rm -f "$dir/new.log"
}
