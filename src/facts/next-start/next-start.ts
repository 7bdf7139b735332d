import { OWN_DIRECTORY } from '../section-script.ts';
import { command } from '../../shell/quote.ts';
import { programText, shellFile } from '../../shell/shell-file.ts';
import { limit } from '../../shell/time-limit.ts';
import { withVisibleCharacters } from '../../util/hidden-characters.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { CONTAINERD_CONFIG } from '../machine/runtime-config.ts';
import { NODE_SERVICES } from '../node-services.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';

/** The first line of the script, and the last one of its answer. */
export const NEXT_START_MARK = '# next start';

const COMMAND_SECONDS = 20;

/**
 * `report FAULT FILE DETAIL` prints one line about `$unit`.
 * `last_with FILES GREP_ARGUMENTS...` prints the last of these files, one a line, that has a match.
 */
const FUNCTIONS = String.raw`report() { printf '%s|%s|%s|%s' "$1" "$unit" "$2" "$3" | tr '\n' ' ' | cut -c 1-2000; }
last_with() { among=$1; shift; printf '%s\n' "$among" | xargs -d '\n' grep -ls "$@" | tail -n 1; }
in_time() { timeout -s KILL ${limit(COMMAND_SECONDS)} "$@" < /dev/null; }`;

const OWN_CHECKS: Readonly<Record<string, string>> = {
  [NODE_SERVICES.containerd]: 'check_containerd',
  [NODE_SERVICES.kubelet]: 'check_kubelet',
};

/**
 * Shell that looks for files on the disk with which these units would not start again. It starts nothing.
 * The files may hold credentials, so they are judged on the node.
 */
export function nextStartScript(units: readonly string[], reboots: boolean): string {
  const checks = units.map((unit) => {
    const own = OWN_CHECKS[unit];
    return `${command('check_unit', unit)}${own === undefined ? '' : ` && with_command ${own}`}`;
  });
  return [
    NEXT_START_MARK,
    OWN_DIRECTORY,
    `cd / || exit 1; REBOOTS=${reboots ? 'yes' : "''"}`,
    FUNCTIONS,
    shellFile('facts/next-start/check-unit.sh', {
      values: { UNIT_COMMAND: programText('facts/next-start/unit-command.awk') },
    }),
    shellFile('facts/next-start/check-containerd.sh', { values: { CONTAINERD_CONFIG } }),
    programText('facts/next-start/check-kubelet.sh'),
    programText('facts/next-start/check-fstab.sh'),
    ...checks,
    ...(reboots ? ['check_fstab'] : []),
    command('echo', NEXT_START_MARK),
  ].join('\n');
}

const WORDS = {
  disabled: (unit) => `the link is missing, so ${unit} does not start at boot (systemctl enable ${unit})`,
  masked: (unit) => `it masks ${unit}`,
  'no-unit-file': (unit) => `the file is missing, so systemd cannot start ${unit}`,
  'rejected-unit': (unit, why) => `systemd rejects ${unit}: ${why}`,
  'no-program': (unit, path) => `${unit} needs the missing program ${path}`,
  'no-unit': (unit, other) => `${unit} requires the missing unit ${other}`,
  'no-environment': (unit, path) => `${unit} needs the missing environment file ${path}`,
  'rejected-config': (_, why) => `containerd rejects it: ${why}`,
  'no-cri': () => 'it disables the CRI plugin of containerd, which the kubelet needs',
  'no-runtime': (_, name) => `the default runtime ${name} of containerd is not defined`,
  'no-runtime-program': (_, both) => `the default runtime ${both.replace(' ', ' needs the missing program ')}`,
  'rejected-flag': (_, why) => `the kubelet rejects it: ${why}`,
  'rejected-file': (_, why) => `the kubelet rejects it: ${why}`,
  'rejected-value': (_, why) => `the kubelet rejects it: ${why}`,
  'no-device': (_, mount) => `the boot would stop at the missing device ${mount} (remove the entry, or add nofail)`,
  'no-type': (_, mount) => `the boot would stop at the unknown file system type ${mount}`,
  unchecked: (_, why) => why,
} as const satisfies Readonly<Record<string, (unit: string, detail: string) => string>>;

/** Why a unit or the machine would not start again. `unchecked`: a check could not run. */
export interface StartFault {
  readonly fault: keyof typeof WORDS;
  /** `machine` for `/etc/fstab`. */
  readonly unit: string;
  readonly file: string;
  /** A name, a path, or the words of the program. */
  readonly detail: string;
}

const isFault = (word: string): word is StartFault['fault'] => Object.hasOwn(WORDS, word);
const plain = (text: string): string => withVisibleCharacters(plainLine(text));

/** Undefined if the answer is cut off. */
export function parseNextStart(answer: string): readonly StartFault[] | undefined {
  const lines = linesOf(answer);
  if (lines.at(-1) !== NEXT_START_MARK) return undefined;
  return lines.flatMap((line) => {
    const [fault = '', unit = '', file = '', detail = ''] = fieldsOf(line, 4).map(plain);
    return isFault(fault) ? [{ fault, unit, file, detail }] : [];
  });
}

export const faultWords = ({ fault, unit, file, detail }: StartFault): string =>
  `${file || unit}: ${WORDS[fault](unit, detail)}`;
