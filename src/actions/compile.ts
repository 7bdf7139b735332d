import type { Planned, Slot, TextRef } from '../plan/plan.ts';
import { OWN_API_SERVER } from '../shell/kubectl.ts';
import { markerFunctions } from '../shell/markers.ts';
import { LEDGER_SHELL } from '../shell/ledger-shell.ts';
import { PIDS_SHELL } from '../shell/pod-processes.ts';
import { quote } from '../shell/quote.ts';
import { limit } from '../shell/time-limit.ts';
import { OWN_WORDS, SILENT_SECONDS } from '../util/own-words.ts';
import type { Action } from './action.ts';
import { FINALIZER_SECONDS } from './deleting.ts';
import { DRIFTED_EXIT, inputName } from './kind.ts';
import { FETCH_SHELL } from './fetch-shell.ts';
import { kindOf } from './kinds.ts';
import { LABEL_SHELL } from '../shell/machine-shell.ts';
import { RUN_LOCK } from '../shell/remote-paths.ts';
import { shellFile } from '../shell/shell-file.ts';
import { batchShells, isDrainBatch } from './kinds/drain-batch.ts';

const PRELUDE = shellFile('actions/prelude.sh', {
  values: { DRIFTED_EXIT, OWN_WORDS, SILENT_SECONDS, FINALIZER_SECONDS },
  shell: { LEDGER_SHELL, FETCH_SHELL, LABEL_SHELL, PIDS_SHELL },
});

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
 * `$kw_is_ending` tells the rollback that it must not wait for anything.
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
  const all = actions.map(({ action }) => action);
  const scripts = isDrainBatch(all)
    ? batchShells(all).map((shell) => ({ shell, inputs: [], undo: undefined }))
    : all.map((action) => kindOf(action).script());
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
