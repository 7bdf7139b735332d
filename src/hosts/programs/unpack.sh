# Functions that receive a packed file (`packed-file.ts`). They use only programs that are there before anything is
# installed. Minimal Debian and Ubuntu systems lack `zstd`, but their `dpkg-deb` unpacks it, from a package with these
# bytes as its data. It reads only the first frame, so each piece is one package.
# - `kw_take BYTES`: copies exactly so many bytes of its input, with half the processor time of `head`.
# - `kw_unpack FORM BYTES`: reads a piece of this size, and prints its original.
#   The piece must be whole, because `dpkg-deb` hangs if its input ends too early.
# - `kw_forms`: the forms that `kw_unpack` can read here. It tries each with a packed `kw`, because older versions of
#   `dpkg-deb` do not know zstd, and remembers the result in `$RUN/forms`.
# - `kw_pieces`: appends the pieces on standard input to the part, from byte `$from` on. If a piece is damaged, all
#   before it stays. It calls `kw_keep PACKED PLAIN` for each piece, which the program defines.

kw_take() { dd bs=64K count="$1" iflag=count_bytes,fullblock status=none; }
kw_member() { printf '%-16s%-12s%-6s%-6s%-8s%-10s\140\n' "$1" 0 0 0 100644 "$2"; }
kw_package() {
  printf '!<arch>\n'; kw_member debian-binary 4; printf '2.0\n'; kw_member control.tar 0
  kw_member data.tar.zst "$1"; kw_take "$1"
}
kw_unpack() {
  case $1 in
    gzip) kw_take "$2" | gzip -dc ;;
    zstd) if command -v zstd > /dev/null; then kw_take "$2" | zstd -dcq --no-sparse;
      else kw_package "$2" | dpkg-deb --fsys-tarfile -; fi ;;
  esac
}
kw_try_forms() {
  printf '\050\265\057\375\000\130\021\000\000\153\167' > "$piece"
  if [ "$(kw_unpack zstd 11 < "$piece" 2>/dev/null)" = kw ]; then printf ' zstd'; fi
  printf \
    '\037\213\010\000\000\000\000\000\000\003\313\056\007\000\014\104\261\011\002\000\000\000' \
    > "$piece"
  if [ "$(kw_unpack gzip 22 < "$piece" 2>/dev/null)" = kw ]; then printf ' gzip'; fi
}
kw_forms() {
  forms=
  ! read -r forms 2>/dev/null < "$RUN/forms" || { printf ' %s' "$forms"; return; }
  forms=$(kw_try_forms)
  [ -z "$forms" ] || { mkdir -p "$RUN" && printf '%s\n' "$forms" > "$RUN/forms.$$" \
    && mv "$RUN/forms.$$" "$RUN/forms"; } 2>/dev/null
  printf %s "$forms"
}
kw_pieces() {
  while [ "$from" -lt "$size" ]; do
    read -r packed plain || exit 1
    # ext4 writes a file to the disk at once if it was emptied and written again (auto_da_alloc).
    [ ! -e "$piece" ] || rm -f "$piece"
    kw_take "$packed" > "$piece" || kw_unwritable
    [ "$(stat -c %s "$piece")" -eq "$packed" ] || exit 1
    kw_unpack "$form" "$packed" < "$piece" >&8
    if [ "$(kw_part_size)" -ne "$((from + plain))" ]; then
      truncate -s "$from" "$part"
      if [ "$(kw_unpack "$form" "$packed" < "$piece" 2>/dev/null | wc -c)" -eq "$plain" ]; then
        kw_unwritable; else kw_end damaged; fi
    fi
    kw_keep "$packed" "$plain"
    from=$((from + plain))
  done
}
