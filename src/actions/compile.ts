import type { Planned, Slot, TextRef } from '../plan/plan.ts';
import { OWN_API_SERVER } from '../shell/kubectl.ts';
import { markerFunctions } from '../shell/markers.ts';
import { LEDGER_SHELL } from '../shell/ledger-shell.ts';
import { PIDS_SHELL } from '../shell/pod-processes.ts';
import { quote } from '../shell/quote.ts';
import { limit, UNTIL_SHELL } from '../shell/time-limit.ts';
import type { Action } from './action.ts';
import { DRIFTED_EXIT, inputName } from './kind.ts';
import { FETCH_SHELL } from './fetch-shell.ts';
import { kindOf } from './kinds.ts';
import { LABEL_SHELL } from '../shell/machine-shell.ts';
import { RUN_LOCK } from '../shell/remote-paths.ts';

/**
 * Shell functions for all scripts:
 * - `kw_sha FILE`: prints the sha256. `kw_hash FILE` sets `$kw_hashed` to it, which needs no subshell.
 * - `kw_expect PATH SHA256|absent|'link TARGET'`: fails as drifted if the file differs.
 * - `kw_ledger`, `kw_mkdir`: see `shell/ledger-shell.ts`.
 * - `kw_put PATH MODE OWNER`: moves `$KW_IN/new` to the path by rename.
 *   Until then, its name begins with a dot, so that the kubelet does not take it for a static pod.
 * - `kw_put_secret`: like `kw_put`, but records a secret in the ledger. `kw_replace` records nothing.
 * - `kw_program BLOB SHA256 STORED LINK`: moves a blob into the store and points the link to it.
 *   `kw_program_back LINK` undoes that within the same step.
 * - `kw_until SECONDS WHAT COMMAND...`: waits until the command succeeds. The user's factor applies.
 *   `$kw_pause` sets the seconds between tries.
 * - `kw_fetch URL ARCHIVE_SHA256 [MEMBER SHA256]...`: makes blobs of a published file (`fetch-shell.ts`).
 * - `kw_unmount DIRECTORY`: unmounts everything below the directory.
 * - `kw_pids NAME`: see `shell/pod-processes.ts`.
 */
const PRELUDE = `
kw_hash() { kw_hashed=$(exec sha256sum < "$1") || :; kw_hashed=\${kw_hashed%% *}; }
kw_sha() { kw_hash "$1"; printf '%s\\n' "$kw_hashed"; }
kw_expect() {
  if [ "\${2#link }" != "$2" ] && [ "link $(readlink "$1")" = "$2" ]; then return 0; fi
  if [ -L "$1" ] || { [ -e "$1" ] && [ ! -f "$1" ]; }; then
    printf '%s is not a regular file\\n' "$1"; exit ${DRIFTED_EXIT}; fi
  if [ -f "$1" ]; then kw_hash "$1"; now=$kw_hashed; else now=absent; fi
  [ "$now" = "$2" ] || { printf '%s: expected %s, found %s\\n' "$1" "$2" "$now"; exit ${DRIFTED_EXIT}; }
}
${LEDGER_SHELL}
${FETCH_SHELL}
${LABEL_SHELL}
kw_put() {
  kw_hash "$KW_IN/new"; kw_ledger "$1" file "$kw_hashed"
  kw_mkdir "\${1%/*}"
  kw_replace "$1" "$2" "$3"
}
kw_put_secret() {
  if [ -L "$1" ] || { [ -e "$1" ] && [ ! -f "$1" ]; }; then
    printf '%s is not a regular file\\n' "$1"; exit ${DRIFTED_EXIT}; fi
  kw_ledger "$1" secret "$(kw_seal "$KW_IN/new")"
  kw_mkdir "\${1%/*}"
  kw_replace "$1" "$2" "$3"
}
kw_replace() {
  beside=\${1%/*}/.\${1##*/}.kubewright-new
  if [ -e "$beside" ] || [ -L "$beside" ]; then rm -f "$beside"; fi
  (umask 077; exec cp "$KW_IN/new" "$beside") && chown "\${3:-root:root}" "$beside" && chmod "$2" "$beside" &&
    mv -fT "$beside" "$1" || { set -- $?; rm -f "$beside"; return "$1"; }
  kw_label "$1"; rm -f "$KW_IN/new"
}
kw_program() {
  kw_ledger "$4" program "$2"
  kw_mkdir "\${3%/*}"; kw_mkdir "\${4%/*}"
  if [ -f "$1" ]; then chmod 0755 "$1"; chown root:root "$1"; mv -f "$1" "$3"; fi
  [ -f "$3" ] || { printf '%s is neither uploaded nor in the store\\n' "$4"; exit 1; }
  kw_label "$3"
  if [ ! -e "$4" ] && [ ! -L "$4" ]; then ln -s "$3" "$4"; return; fi
  readlink "$4" > "$KW_IN/was-\${4##*/}" || :
  ln -sfn "$3" "$4.kubewright-new"; mv -fT "$4.kubewright-new" "$4"
}
kw_program_back() {
  was=$(cat "$KW_IN/was-\${1##*/}" 2> /dev/null) && [ -x "$was" ] || return 1
  ln -sfn "$was" "$1.kubewright-new"; mv -fT "$1.kubewright-new" "$1"
}
${PIDS_SHELL}
kw_unmount() {
  grep -aF " $1/" /proc/self/mounts | while read -r _ mount _; do \
case $mount in "$1"/*) printf '%b\\n' "$mount";; esac; done | sort -r | while IFS= read -r mount; do
    umount "$mount" 2>/dev/null || umount -l "$mount"
  done
}
${UNTIL_SHELL}`;

/** A run that has lost its connection tries this long to get it back (`hosts/patience.ts`). */
const RECONNECT_SECONDS = 120;

/** Ends the script when its run has released the host's lock, or has stopped renewing it. systemd ends the rest. */
const END_WITH_RUN = `kw_is_followed() {
  held=$(sed -n "s/^{[^,]*,\\"runId\\":\\"$KW_RUN\\",\\"until\\":\\([0-9]*\\),.*/\\1/p" ${RUN_LOCK} 2> /dev/null)
  [ -n "$held" ] && [ $((held + ${limit(RECONNECT_SECONDS)})) -gt "$(date +%s)" ]
}
if kw_is_followed; then
  (while kill -0 $$; do kw_is_followed || kill $$; sleep 0.5; done) > /dev/null 2>&1 &
fi`;

/**
 * dash runs no EXIT trap when a signal ends it. The time limit and systemd send SIGTERM, and SIGKILL 10 s later.
 * `$kw_is_ending` tells the way back that it must not wait for anything.
 */
const UNDO_ON_FAILURE = `trap '[ "$?" = 0 ] || kw_undo' EXIT
trap 'trap "" TERM; kw_is_ending=yes; exit 143' TERM`;

/** Whether a step with these actions only waits. */
export const endsWithRun = (actions: readonly Planned<Action>[]): boolean =>
  actions.length > 0 && actions.every(({ action }) => kindOf(action).onlyWaits());

export interface CompiledStep {
  readonly script: string;
  /** Texts and slots that the script reads, each once. */
  readonly inputs: readonly (TextRef | Slot)[];
}

/**
 * Compiles all actions of a step into one script, which needs one round trip. Markers surround each action, and the
 * first failure ends the script. `cluster` is the name for the ledger. Repairs do not know it.
 */
export function compileActions(actions: readonly Planned<Action>[], cluster = ''): CompiledStep {
  const scripts = actions.map(({ action }) => kindOf(action).script());
  // `set -e` has no effect in a subshell left of `||` or in an `if`. So the script checks the status afterwards.
  const parts = scripts.map(({ shell, undo }, index) => {
    const action =
      `kw_started ${index}\n(\nset -eu\n${shell}\n)\nkw_status=$?\n` +
      `[ "$kw_status" = 0 ] || exit "$kw_status"\nkw_finished ${index}`;
    return undo === undefined ? action : `${action}\nkw_undo() (\n${undo}\n)\n${UNDO_ON_FAILURE}`;
  });
  const inputs = new Map(scripts.flatMap((script) => script.inputs.map((input) => [inputName(input), input] as const)));
  return {
    script: [
      'umask 022\nexport PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n' +
        `KW_CLUSTER=${quote(cluster)}\n${markerFunctions}\n${OWN_API_SERVER}\n${PRELUDE}`,
      ...(endsWithRun(actions) ? [END_WITH_RUN] : []),
      ...parts,
    ].join('\n'),
    inputs: [...inputs.values()],
  };
}
