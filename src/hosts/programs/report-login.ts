import { LOGIN_MARK } from '../../shell/login-mark.ts';
import type { HostLayout } from '../../shell/remote-paths.ts';
import { program } from './prelude.ts';

/** Tells a detached script the result of a new login, unless the script has ended. Header: `end run step word`. */
export function reportLoginProgram(layout: HostLayout): string {
  return program(
    layout,
    `
read -r end run step word || exit 1
mark=$RUN/runs/$run/$step/in/${LOGIN_MARK}
[ -s "$mark" ] || echo "$word" 2> /dev/null > "$mark"
kw_end exited 0
`,
  );
}
