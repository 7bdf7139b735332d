import type { HostLayout } from '../../shell/remote-paths.ts';
import { program, runText } from './prelude.ts';

/** A connection that is still in use by then is replaced. */
const LONGEST_SECONDS = 3600;

/**
 * Runs a script that talks to the workstation. It reads from descriptor 3, and writes to standard output.
 * Header: `end`, text: the script. The script starts after one more line of input, so that none of its bytes arrives
 * together with the first line of the answer. The exit code ends the session, because input may be left unread.
 */
export function relayProgram(layout: HostLayout): string {
  return program(
    layout,
    `
read -r end length || exit 1
kw_text "$length"
kw_begin relay
read -r _ || exit 1
cd /
secs=${LONGEST_SECONDS}
exec 3<&0
${runText('LC_ALL=C')}
exit 1
`,
  );
}
