import { WRITE_LOCK } from '../../shell/lock-shell.ts';
import type { HostLayout } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { program } from './prelude.ts';

const WRITE = `
${WRITE_LOCK}
kw_enter() {
  mkdir -p "$STATE" && chmod 0700 "$STATE" || exit 1
  exec 8>> "$STATE/lock.flock"
  flock -w ${limit(10)} 8 || exit 1
  kw_begin lock
}
`.trim();

/**
 * Takes or renews the host's lock. Header: `end run token ttl over`, text: the holder as one line of JSON.
 * Ignores a lock that the run `over` holds.
 */
export function lockProgram(layout: HostLayout): string {
  return program(
    layout,
    `
${WRITE}
read -r end run token ttl over length || exit 1
kw_text "$length"
kw_enter
now=$(date +%s)
set -- $(kw_lock_line)
before=
if [ "$#" -eq 3 ] && ! { [ "$2" = "$run" ] && [ "$1" -le "$token" ]; }; then
  before=$1
  if [ "$3" -gt "$now" ] && [ "$2" != "$over" ]; then kw_end held "$(cat "$STATE/lock.json")"; fi
  if [ "$token" -le "$1" ]; then kw_end outnumbered "$(cat "$STATE/lock.json")"; fi
fi
kw_write_lock "$token" "$run" "$((now + ttl))" "$text"
kw_end taken $before
`,
  );
}

/** Releases the lock if this run still has it. The number stays. Header: `end run token`. */
export function unlockProgram(layout: HostLayout): string {
  return program(
    layout,
    `
${WRITE}
read -r end run token || exit 1
kw_enter
set -- $(kw_lock_line)
if [ "$#" -eq 3 ] && [ "$2" = "$run" ] && [ "$1" -eq "$token" ]; then
  kw_write_lock "$token" "$run" 0 "$(sed 's/^.*"until":[0-9]*,"holder":\\(.*\\)}$/\\1/' "$STATE/lock.json")"
fi
kw_end released
`,
  );
}
