import type { HostLayout } from '../../shell/remote-paths.ts';
import { program } from './prelude.ts';
import { RECEIVE_FUNCTIONS } from './receive.ts';
import { copiesIn } from './share.ts';

/** A neighbour that sends nothing for this long is given up. */
const STALL_SECONDS = 8;
/** So is one that is slower on average. A node that is out of order may send a few bytes now and then. */
const SLOWEST_BYTES_PER_SECOND = 100_000;

/**
 * - `kw_get`: downloads the copy of `$sha`, and compares it with its digest. `kw_watch` ends the download if it stalls.
 * - `kw_unpack_copy`: makes the blob of the copy.
 */
const FUNCTIONS = `
kw_unpack_all() { while read -r length plain; do kw_unpack "$form" "$length" || return; done; }
kw_watch() {
  still=0 before=0 ran=0
  while sleep 1 > /dev/null; do
    now=$(stat -c %s "$copy")
    if [ "$now" = "$before" ]; then still=$((still + 1)); else still=0; printf 'at %s %s\\n' "$sha" "$now"; fi
    before=$now ran=$((ran + 1))
    if [ "$still" -ge ${STALL_SECONDS} ] \
|| [ "$now" -lt "$(((ran - ${STALL_SECONDS}) * ${SLOWEST_BYTES_PER_SECOND}))" ]; then kill "$1"; exit; fi
  done
}
kw_get() {
  bash -c 'exec 3<> "/dev/tcp/$0/$1" && printf "%s\\n" "$2" >&3 && exec dd bs=64K count="$3" \
iflag=count_bytes,fullblock status=none <&3' "$address" "$port" "$sha" "$packed" >> "$copy" < /dev/null 2> /dev/null &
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
  if [ "$keep" = keep ] && chmod 0644 "$copy" && mv "$copy" "$COPIES/$sha"; then \
echo "stored $sha kept"; else rm -f "$copy"; echo "stored $sha -"; fi
}
`.trim();

/**
 * Downloads copies of files from another node, checks them, and stores the blobs. Header: `end address port`, text: a
 * line `SHA256 SIZE FORM COPY_SIZE COPY_SHA256 keep|- sync|-` for each file. It prints `at SHA256 BYTES` every second,
 * and `stored SHA256 kept|-` after each file. Outcomes: `done`, or why the download of a file ended, with its sha256:
 * `silent` (no connection or no answer), `broken` (too few bytes), `wrong` (other bytes), `unable` (the reason is this
 * host). The copy is compared with its digest before anything unpacks it. bash opens the connection, because no other
 * program for that is on every system.
 */
export function fetchProgram(layout: HostLayout): string {
  return program(
    layout,
    `
${RECEIVE_FUNCTIONS}
${copiesIn(layout)}
${FUNCTIONS}
read -r end address port length || exit 1
kw_text "$length"
kw_begin fetch
[ -d "$COPIES/" ] && command -v bash > /dev/null || kw_end unable
copy=
trap 'rm -f "$copy"' EXIT
while read -r sha size form packed digest keep sync; do kw_fetch < /dev/null; done << KW_FILES
$text
KW_FILES
kw_end done
`,
  );
}
