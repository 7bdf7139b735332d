import type { HostLayout } from '../../shell/remote-paths.ts';
import { DIGEST_FUNCTION, program, runText } from './prelude.ts';

/**
 * Runs a script that writes a file, and sends the file. Header: `end secs limit`, text: the script. It answers with
 * `##kw-run END SIZE SHA256`, then sends SIZE bytes. The file loses its name before the script starts.
 * The kernel frees it when the last process that has it open ends, also after a power cut.
 */
export function downloadProgram(layout: HostLayout): string {
  return program(
    layout,
    `
${DIGEST_FUNCTION}
read -r end secs limit length || exit 1
kw_text "$length"
mkdir -p "$STATE" && chmod 0700 "$STATE" || exit 1
file=$STATE/download.$$
exec 7<> "$file" || exit 1
rm -f "$file"
out=/proc/$$/fd/7
since=$(kw_uptime)
cd /
${runText('LC_ALL=C KW_OUT="$out"')} >&2
outcome=$(kw_outcome $? "$since" "$secs")
[ "$outcome" = 'exited 0' ] || kw_end "$outcome"
size=$(stat -L -c %s "$out") || exit 1
[ "$size" -le "$limit" ] || kw_end large "$size"
kw_begin "$size $(kw_digest < "$out")"
exec cat "$out"
`,
  );
}
