# Functions that store a blob, wherever its bytes come from.
# They use `$sha`, `$size` and `$sync` of the blob, and set `$blob`, `$part` and `$piece`.
# - `kw_is_stored`: whether the host has the blob.
#   It removes one with other bytes, which a power cut may leave of a temporary blob.
# - `kw_own_part`: opens the part as file 8 and locks it.
#   If another writer received nothing for 3 s, its connection is dead, and this function kills it.
# - `kw_expect_space DIRECTORY BYTES`: fails if the disk has less free space, apart from a reserve.
# - `kw_unwritable`: empties the part and ends the program.
# - `kw_store`: compares the complete part with its digest and gives it its name. Fails if it has another digest.

RESERVE_BYTES=

. "$DIGEST_FUNCTION"
kw_part_size() { stat -c %s "$part"; }
kw_unwritable() { truncate -s 0 "$part"; kw_end unwritable; }
kw_has_space() {
  needed=$(($2 + RESERVE_BYTES))
  # shellcheck disable=SC2046 # stat prints two numbers.
  set -- "$1" $(stat -f -c '%a %S' "$1")
  [ "$#" -ne 3 ] || [ "$(($2 * $3))" -ge "$needed" ] || { free=$(($2 * $3)); return 1; }
}
kw_expect_space() {
  kw_has_space "$STATE" "$1" && return
  echo "$STATE: $((free / 1048576)) MiB free, $(((needed + 1048575) / 1048576)) MiB needed" >&2
  kw_unwritable
}
kw_blob() {
  [ -d "$STATE/blobs" ] || { mkdir -p "$STATE/blobs" && chmod 0700 "$STATE"; } || exit 1
  blob=$STATE/blobs/$sha part=$STATE/blobs/$sha.part piece=$STATE/blobs/$sha.piece
}
kw_is_stored() {
  [ -e "$blob" ] || return 1
  [ "$(kw_digest < "$blob")" = "$sha" ] || { rm -f "$blob"; return 1; }
}
kw_own_part() {
  still=0 before=
  exec 8>> "$part"
  until flock -n 8; do
    now=$(stat -c %s "$part" "$piece" 2>/dev/null)
    if [ "$now" = "$before" ]; then still=$((still + 1)); else still=0; fi
    before=$now
    if [ "$still" -ge 30 ]; then writer=$(cat "$blob.pid" 2>/dev/null) \
      && { kill -- "-$writer" || kill "$writer"; } 2>/dev/null; still=0; fi
    sleep 0.1
  done
}
kw_store() {
  rm -f "$blob.pid" "$piece"
  if [ "$(kw_digest < "$part")" != "$sha" ]; then : > "$part"; return 1; fi
  chmod 0600 "$part" && { [ "$sync" = - ] || sync -d "$part"; } && mv "$part" "$blob" || kw_unwritable
}
. "$UNPACK_FUNCTIONS"
