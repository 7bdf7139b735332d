import {
  HAS_POLICIES,
  IS_FIREWALLD_ACTIVE,
  RELOAD_FIREWALLD,
  TAKE_ZONE,
  UFW_MARK,
  UFW_RULES,
  UFW_RULES_AWAY,
} from './firewall-shell.ts';
import { command, quote } from './quote.ts';
import { CONFIG_DIR } from './remote-paths.ts';
import { withoutClusterDns } from './resolver-shell.ts';

/** Exists while SELinux is enabled. It contains 1 in enforcing mode. */
export const SELINUX_MODE = '/sys/fs/selinux/enforce';
export const SELINUX_CONFIG = '/etc/selinux/config';
/** semodule names a module after its file. */
export const SELINUX_MODULE = `${CONFIG_DIR}/kubewright.cil`;
export const PROGRAMS_DIR = '/usr/local/lib/kubewright';

export const HAS_SELINUX_MODULE = `grep -qsF '${PROGRAMS_DIR}(' /etc/selinux/*/contexts/files/file_contexts`;

/**
 * `kw_label PATH`: gives a file the label that the policy has for its path.
 * A moved file would keep the label of its old place, and a new one gets that of its directory.
 */
export const LABEL_SHELL = `kw_label() { [ ! -e ${SELINUX_MODE} ] || restorecon "$1" || :; }`;

/** Swap and SELinux belong to the kernel, which a container shares with its host. */
export const NOT_IN_CONTAINER =
  'if systemd-detect-virt -q --container; then ' +
  "echo 'this machine is a container, and its kernel belongs to its host'; exit 1; fi";

/** A part of a machine that is no file. */
interface MachineState {
  /** Its name in the ledger. */
  readonly path: string;
  /** Shell that prints its state on one line. */
  readonly now: string;
  /** Shell that restores an earlier state. It runs after the files are restored. */
  readonly back: (was: string) => string;
  /** The same, for people. */
  readonly shown: (was: string) => string;
}

/** /proc/swaps shows blanks and backslashes in octal. */
const swapPaths = (was: string): readonly string[] =>
  was
    .split(' ')
    .filter((name) => name.startsWith('/'))
    .map((name) =>
      name.replaceAll(/\\([0-7]{3})/g, (_all, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8))),
    );

/** The unit comes first, because it knows the priority and sets zram up again. */
const swapOn = (path: string): string =>
  `[ ! -e ${quote(path)} ] || swapon --show=NAME --noheadings | grep -qxF ${quote(path)} || systemctl start ` +
  `"$(${command('systemd-escape', '-p', '--suffix=swap', path)})" 2> /dev/null || ${command('swapon', path)}`;

/** By their subject in the ledger. */
export const MACHINE_STATES = {
  swap: {
    path: 'swap devices',
    now: `awk 'NR > 1 { print $1 }' /proc/swaps | sort | tr '\\n' ' '`,
    back: (was) => swapPaths(was).map(swapOn).join('\n') || ':',
    shown: (was) => command('swapon', ...swapPaths(was)),
  },
  ufw: {
    path: 'rules of ufw',
    now: `! grep -qs '${UFW_MARK}$' ${UFW_RULES} || printf present`,
    back: () => UFW_RULES_AWAY,
    shown: () => 'ufw delete RULE   # for each rule with the comment kubewright',
  },
  firewalld: {
    path: 'policies of firewalld',
    now: `! ${HAS_POLICIES} || printf present`,
    back: () => `! ${IS_FIREWALLD_ACTIVE} || {\n${TAKE_ZONE}\n${RELOAD_FIREWALLD}\n}`,
    shown: () => 'firewall-cmd --permanent --remove-source=RANGE   # for the ranges of pods\nfirewall-cmd --reload',
  },
  semodule: {
    path: 'module of SELinux',
    now: `! ${HAS_SELINUX_MODULE} || printf present`,
    back: () => `! ${HAS_SELINUX_MODULE} || semodule -r kubewright`,
    shown: () => 'semodule -r kubewright',
  },
  enforce: {
    path: 'mode of SELinux',
    now: `cat ${SELINUX_MODE} 2> /dev/null || :`,
    back: (was) => `[ ! -e ${SELINUX_MODE} ] || ${command('setenforce', was)}`,
    shown: (was) => command('setenforce', was),
  },
  // Only an adoption records this. Nobody knows the earlier files, so the ledger has the words that must go.
  resolver: {
    path: 'DNS of the cluster',
    now: 'printf present',
    back: withoutClusterDns,
    shown: (was) => `# remove ${quote(was)} from the settings of resolv.conf, resolved, NetworkManager and dhclient`,
  },
} as const satisfies Readonly<Record<string, MachineState>>;

export type StateSubject = keyof typeof MACHINE_STATES;

/** Undefined for other subjects of the ledger. */
export function machineState(subject: string): MachineState | undefined {
  return Object.hasOwn(MACHINE_STATES, subject) ? MACHINE_STATES[subject as StateSubject] : undefined;
}

/** `kw_is_state WHAT`: whether it is one of these subjects. `kw_state SUBJECT`: prints its current state. */
export const MACHINE_STATE_SHELL = `kw_is_state() {
  case $1 in ${Object.keys(MACHINE_STATES).join(' | ')}) ;; *) return 1 ;; esac
}
kw_state() {
  case $1 in
${Object.entries(MACHINE_STATES)
  .map(([subject, { now }]) => `    ${subject}) ${now} ;;`)
  .join('\n')}
  esac
}`;

/** Shell that records the state in the ledger before a change. */
export const recordState = (subject: StateSubject): string =>
  command('kw_ledger', MACHINE_STATES[subject].path, subject);
