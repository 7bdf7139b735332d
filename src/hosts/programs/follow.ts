import type { HostLayout } from '../../shell/remote-paths.ts';
import { program } from './prelude.ts';
import { shellFile } from '../../shell/shell-file.ts';

export const FOLLOW_FUNCTIONS = shellFile('hosts/programs/follow.sh');

/** Follows a run that exists. Header: `end run step offset`. */
export function followProgram(layout: HostLayout): string {
  return program(
    layout,
    `
${FOLLOW_FUNCTIONS}
read -r end run step offset || exit 1
dir=$RUN/runs/$run/$step
[ -e "$dir/params" ] || kw_end absent
kw_follow "$offset"
`,
  );
}
