import type { HostLayout } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { FOLLOW_FUNCTIONS } from './follow.ts';
import { program } from './prelude.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { EXIT_ON_SIGNAL } from '../../shell/signals.ts';

const FUNCTIONS = shellFile('hosts/programs/start.sh');

/**
 * Starts a detached run unless it already exists, then follows it.
 * Header: `end run step unit token nonce secs offset`, texts: runner, the rest of `meta.json`, script.
 * A run's directory appears by rename, so it is always complete.
 * It is replaced if its unit never started, or if the host rejected the run before its script started.
 * The start lock is held only during the start. The unit holds `$RUN/lock` while its script runs.
 */
export function startProgram(layout: HostLayout): string {
  return program(
    layout,
    `
${FOLLOW_FUNCTIONS}
${FUNCTIONS}
read -r end run step unit token nonce secs offset runner meta script inputs || exit 1
dir=$RUN/runs/$run/$step
new=$RUN/new/$$
trap 'kw_remove "$new"' EXIT
${EXIT_ON_SIGNAL}
[ -d "$RUN/runs" ] && [ -d "$STATE" ] || mkdir -p "$RUN/runs" "$STATE" || exit 1
kw_receive "$runner" "$meta" "$script" "$inputs"
exec 8>> "$RUN/start.lock"
flock -w ${limit(60)} 8 || exit 1
kw_started || kw_start
exec 8>&-
kw_remove "$new"
kw_follow "$offset"
`,
  );
}
