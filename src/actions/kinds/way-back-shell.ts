import { glob } from '../../shell/each-setting.ts';
import { sysctlPath } from '../../model/node-system.ts';
import { command, quote } from '../../shell/quote.ts';
import { withoutStates, type KubeletState } from './kubelet-settings.ts';

/** What a step changes on a node, and restores if the change fails. */
export interface WayBack {
  /** Files, and links to programs. */
  readonly paths: readonly string[];
  readonly sysctls: readonly string[];
  /** The service that reads the files. */
  readonly unit: string;
  /** The units of `os.files`. Those that ran before restart too, and the others stop. */
  readonly others?: readonly string[];
  readonly states: readonly KubeletState[];
}

const copyOf = (index: number): string => `"$KW_IN/kept-file-${index}"`;
const VALUES = '"$KW_IN/kept-values"';
const RUNNING = '"$KW_IN/kept-units"';
/** systemd finishes the job by itself if the step has no time left. */
const NO_WAIT = '${kw_is_ending:+--no-block}';
const startOf = (unit: string): string => command('systemctl', 'show', '-p', 'InvocationID', '--value', unit);

/** The copies last as long as the step. */
export function keepShell({ paths, sysctls, unit, others = [] }: WayBack): string {
  return [
    'keep() { if [ -e "$1" ] || [ -L "$1" ]; then cp -a "$1" "$2"; fi; }',
    `keep_values() { for path; do ! value=$(cat "$path" 2> /dev/null) || printf '%s %s\\n' "$path" "$value"; done; }`,
    ...paths.map((path, index) => `keep ${quote(path)} ${copyOf(index)}`),
    `keep_values ${sysctls.map(sysctlPath).map(glob).join(' ')} > ${VALUES}`,
    ...others.map(quote).map((other) => `! systemctl is-active -q ${other} || echo ${other} >> ${RUNNING}`),
    `${startOf(unit)} > "$KW_IN/kept-start"`,
  ].join('\n');
}

const RESTORE = `restore() {
  if [ ! -e "$2" ] && [ ! -L "$2" ]; then rm -f "$1"; return; fi
  beside=\${1%/*}/.\${1##*/}.kubewright-new
  rm -f "$beside"; cp -a "$2" "$beside" && mv -fT "$beside" "$1"
}
unrestored=
while read -r path value; do
  [ ! -e "$path" ] || [ "$(cat "$path")" = "$value" ] || printf '%s\\n' "$value" > "$path" \
|| unrestored="$unrestored $path"
done < ${VALUES}`;

/**
 * Restores as much as it can, and lists the rest in `$unrestored`.
 * The service restarts only if the step has restarted or stopped it.
 */
export function restoreShell({ paths, unit, states, others = [] }: WayBack): string {
  const asBefore = (other: string): string =>
    `if grep -qsxF ${other} ${RUNNING}; then systemctl reset-failed ${other}; systemctl restart ` +
    `${NO_WAIT} ${other} || unrestored="$unrestored "${other}; else systemctl stop ${NO_WAIT} ${other}; fi`;
  return [
    RESTORE,
    ...paths.map(quote).map((path, index) => `restore ${path} ${copyOf(index)} || unrestored="$unrestored "${path}`),
    'systemctl daemon-reload',
    ...others.map(quote).map(asBefore),
    `if [ "$(${startOf(unit)})" != "$(cat "$KW_IN/kept-start")" ] || ! systemctl is-active -q ${quote(unit)}; then`,
    ...withoutStates(states),
    command('systemctl', 'reset-failed', unit),
    `systemctl restart ${NO_WAIT} ${quote(unit)}`,
    'fi',
  ].join('\n');
}
