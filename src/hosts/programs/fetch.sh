# - `kw_get`: downloads the copy of `$sha`, and compares it with its digest. `kw_watch` ends the download if it stalls.
# - `kw_unpack_copy`: makes the blob of the copy.

# A neighbour that sends nothing for this long is given up.
STALL_SECONDS=8
# So is one that is slower on average. A node that is out of order may send a few bytes now and then.
SLOWEST_BYTES_PER_SECOND=100000

kw_unpack_all() { while read -r length plain; do kw_unpack "$form" "$length" || return; done; }
kw_watch() {
  still=0 before=0 ran=0
  while sleep 1 > /dev/null; do
    now=$(stat -c %s "$copy")
    if [ "$now" = "$before" ]; then still=$((still + 1)); else still=0; printf 'at %s %s\n' "$sha" "$now"; fi
    before=$now ran=$((ran + 1))
    if [ "$still" -ge "$STALL_SECONDS" ] \
      || [ "$now" -lt "$(((ran - STALL_SECONDS) * SLOWEST_BYTES_PER_SECOND))" ]; then kill "$1"; exit; fi
  done
}
kw_get() {
  bash -c 'exec 3<> "/dev/tcp/$0/$1" && printf "%s\n" "$2" >&3 &&
    exec dd bs=64K count="$3" iflag=count_bytes,fullblock status=none <&3' \
    "$address" "$port" "$sha" "$packed" >> "$copy" < /dev/null 2> /dev/null &
  getter=$!
  kw_watch "$getter" < /dev/null 2> /dev/null &
  watcher=$!
  wait "$getter"
  kill "$watcher" 2> /dev/null
  got=$(stat -c %s "$copy")
  [ "$got" -gt 0 ] || kw_end silent "$sha"
  [ "$got" -eq "$packed" ] || kw_end broken "$sha"
  [ "$(kw_digest < "$copy")" = "$digest" ] || kw_end wrong "$sha"
}
kw_unpack_copy() {
  kw_own_part
  [ ! -e "$blob" ] || { rm -f "$part"; return; }
  echo $$ > "$blob.pid"
  [ ! -s "$part" ] || truncate -s 0 "$part" || kw_unwritable
  kw_expect_space "$size"
  if [ "$form" = plain ]; then cat "$copy" >&8 || kw_unwritable; else kw_unpack_all < "$copy" >&8; fi
  kw_store || kw_end unable "$sha"
}
kw_fetch() {
  kw_blob
  if kw_is_stored; then echo "stored $sha -"; return; fi
  copy=$COPIES/$sha.new
  kw_has_room "$packed" && true > "$copy" || kw_end unable "$sha"
  kw_get
  kw_unpack_copy
  if [ "$keep" = keep ] && chmod 0644 "$copy" && mv "$copy" "$COPIES/$sha"; then
    echo "stored $sha kept"; else rm -f "$copy"; echo "stored $sha -"; fi
}
