# Receives a blob and continues after the part that the host already has. Header: `end sha256 size keep sync`. It
# answers with `##kw-run END OFFSET FORM...`, the forms in which it takes the rest. The next line is `FORM FROM AT`:
# the form of the rest, the byte of the blob with which it starts, at most OFFSET, and the byte of the compressed copy.
# If the disk is full, the program empties the part.
# `keep` is the size of the copy that the host keeps for other nodes, or `-`.
# The answer is `stored kept` if it has a whole copy.

. "$RECEIVE_FUNCTIONS"
. "$COPY_FUNCTIONS"
kw_keep() {
  [ -n "$copy" ] || return 0
  { printf '%s %s\n' "$1" "$2" && cat "$piece"; } >> "$copy" || kw_drop
}
kw_drop() { rm -f "$copy"; copy=; }
kw_start_copy() {
  copy=$COPIES/$sha.new
  kw_has_room "$keep" && true >> "$copy" && [ "$(stat -c %s "$copy")" -ge "$1" ] && truncate -s "$1" "$copy" || kw_drop
}
kw_finish_copy() {
  if [ "$form" = plain ] && [ "$keep" -eq "$size" ]; then cp "$blob" "$copy" || return; fi
  [ "$(stat -c %s "$copy")" -eq "$keep" ] && chmod 0644 "$copy" && mv "$copy" "$COPIES/$sha"
}
read -r end sha size keep sync || exit 1
copy=
kw_blob
if kw_is_stored; then kw_end present; fi
kw_own_part
trap 'rm -f "$piece"' EXIT
if [ -e "$blob" ]; then rm -f "$part"; kw_end present; fi
echo $$ > "$blob.pid"
have=$(kw_part_size)
if [ "$have" -gt "$size" ]; then : > "$part"; have=0; fi
kw_expect_space "$((size - have))"
kw_begin "$have$(kw_forms)"
read -r form from at || exit 1
[ "$from" -eq "$have" ] || truncate -s "$from" "$part" || kw_unwritable
[ "$keep" = - ] || kw_start_copy "$at" 2> /dev/null
if [ "$form" = plain ]; then kw_take "$((size - from))" >&8 || kw_unwritable; else kw_pieces; fi
[ "$(kw_part_size)" -eq "$size" ] || exit 1
kw_store || kw_end corrupt
if [ -n "$copy" ] && kw_finish_copy 2> /dev/null; then kw_end stored kept; fi
[ -z "$copy" ] || kw_drop
kw_end stored
