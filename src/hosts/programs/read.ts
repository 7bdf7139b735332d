import type { HostLayout } from '../../shell/remote-paths.ts';
import { program, runText } from './prelude.ts';

/**
 * Runs a script that changes nothing. This program writes no files either. Header: `end secs`, text: the script.
 * Standard output passes through `cat`, so a process that outlives the script cannot write into the
 * next answer of the session.
 */
export function readProgram(layout: HostLayout): string {
  return program(
    layout,
    `
read -r end secs length || exit 1
kw_text "$length"
kw_begin read
IFS=. read -r since _ < /proc/uptime
cd /
{ status=$({ { ${runText('LC_ALL=C')} 3>&- 4>&-; echo $? >&3; } | timeout "$((secs + 6))" cat >&4; } 3>&1); } 4>&1
[ -n "$status" ] || exit 1
[ "$status" -ne 0 ] || kw_end exited 0
kw_end "$(kw_outcome "$status" "$since" "$secs")"
`,
  );
}
