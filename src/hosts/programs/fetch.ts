import type { HostLayout } from '../../shell/remote-paths.ts';
import { program } from './prelude.ts';
import { RECEIVE_FUNCTIONS } from './receive.ts';
import { copiesIn } from './share.ts';
import { shellFile } from '../../shell/shell-file.ts';

const FUNCTIONS = shellFile('hosts/programs/fetch.sh');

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
kw_end 'done'
`,
  );
}
