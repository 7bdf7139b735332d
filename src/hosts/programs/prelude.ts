import { READ_LOCK } from '../../shell/lock-shell.ts';
import { quote } from '../../shell/quote.ts';
import type { HostLayout } from '../../shell/remote-paths.ts';
import { FACTOR_VARIABLE } from '../../shell/time-limit.ts';
import { timeoutFactor } from '../timeout-factor.ts';
import { shellFile } from '../../shell/shell-file.ts';

const FUNCTIONS = shellFile('hosts/programs/prelude.sh');

/**
 * The lock file is one line that `sed` can read. `until` is in seconds of the host's own clock.
 * `kw_fenced RUN TOKEN`: succeeds if the host has seen a higher number or another run holds the lock.
 */
const FENCE = `
${READ_LOCK}
kw_fenced() {
  set -- "$1" "$2" $(kw_lock_line)
  [ "$#" -eq 5 ] || return 1
  [ "$3" -gt "$2" ] && return 0
  [ "$4" != "$1" ] || return 1
  [ "$3" -eq "$2" ] || [ "$5" -gt "$(date +%s)" ]
}
`;

/**
 * `kw_digest` prints the sha256 of its input. OpenSSL uses the processor's instructions for it: three times as fast as
 * coreutils on large files.
 */
export const DIGEST_FUNCTION =
  'kw_digest() { if command -v openssl > /dev/null; then ' +
  "openssl dgst -sha256 -r; else sha256sum; fi | cut -d' ' -f1; }";

/** The environment, directories and functions at the start of every program. */
export function prelude(layout: HostLayout): string {
  const settings = [
    `PATH=${quote(layout.path)}`,
    'LC_ALL=C',
    'export PATH LC_ALL',
    'umask 077',
    `RUN=${quote(layout.runDir)}`,
    `STATE=${quote(layout.stateDir)}`,
    `${FACTOR_VARIABLE}=${timeoutFactor()}`,
  ];
  return `${settings.join('\n')}\n${FUNCTIONS.trim()}\n${FENCE.trim()}`;
}

/** A whole program in one `{ }` list. So the shell parses all of it before it runs the first command. */
export function program(layout: HostLayout, body: string): string {
  return `{\n${prelude(layout)}\n${body.trim()}\n}`;
}

/** Starts a script with only the variables that every script gets, and those that follow. */
export const SCRIPT_ENVIRONMENT = `env -i PATH="$PATH" HOME=/root ${FACTOR_VARIABLE}="$${FACTOR_VARIABLE}"`;

/**
 * Runs the script in `$text` in a separate shell, with an empty environment and no standard input.
 * The script is in no file and in no argument. `$secs` is its deadline. Further variables follow as words.
 */
export function runText(variables: string): string {
  const shell = `sh -c 'eval "exec </dev/null\n$(cat)"'`;
  return `printf '%s\\n' "$text" | timeout -k 5 "$secs" ${SCRIPT_ENVIRONMENT} ${variables} ${shell}`;
}
