import { AppError } from '../errors/app-error.ts';
import { command, quote } from '../shell/quote.ts';
import { LOADER } from './frame.ts';
import type { HostTarget } from './host.ts';
import { manualCommand } from './ssh-arguments.ts';
import { lastLines } from './ssh-failure.ts';

/** The password prompt that sudo prints on standard error. No other program on a machine prints it. */
export const SUDO_ASKS = '##kw-sudo asks##';
/** Printed on standard error by kubewright's program when sudo has started it. */
export const SUDO_LETS_IN = '##kw-sudo lets in##';

/** Makes sudo print English messages, whatever the user's settings are. */
const ENGLISH = ['env', 'LC_ALL=C'] as const;
const NOT_FOUND = 127;

/** Whether the user must become root first. */
export function needsSudo({ user }: HostTarget): boolean {
  return user !== 'root';
}

/**
 * The remote command of every operation: the loader, run as root. Without a password, sudo may not ask for one. With a
 * password, sudo prints the prompt `SUDO_ASKS` and reads from standard input instead of a terminal.
 * The loader reports when it runs, so sudo reads only the password.
 */
export function remoteCommand(target: HostTarget, hasPassword: boolean): string {
  if (!needsSudo(target)) return LOADER;
  if (!hasPassword) return `exec ${command(...ENGLISH, 'sudo', '-n', '--', '/bin/sh', '-c', LOADER)}`;
  const told = `printf %s ${quote(SUDO_LETS_IN)} >&2; ${LOADER}`;
  // Some versions of uutils' env take `-S` for their own option, also after the command.
  return `exec ${command(...ENGLISH, 'sudo', '--stdin', '-p', SUDO_ASKS, '--', '/bin/sh', '-c', told)}`;
}

interface Refusal {
  readonly pattern: RegExp;
  /** Text after "cp-1 (10.0.0.11)". */
  readonly words: (target: HostTarget) => string;
  readonly hint: (target: HostTarget) => string;
}

const HOW_TO_GIVE = 'give the password with --ask-sudo-password, --sudo-password-file FILE or --sudo-password-env NAME';
const rightFor = ({ user }: HostTarget): string =>
  `let ${user} run every command as root there (with visudo: ${user} ALL=(ALL:ALL) ALL), or log in as root (ssh.user)`;

const WRONG: Refusal = {
  pattern: /incorrect (password|authentication) attempt|try again/i,
  words: ({ user }) => `rejected the sudo password of ${user}. kubewright tried it once`,
  hint: (target) => `test it with ${manualCommand(target, 'sudo -k -v')}. Then ${HOW_TO_GIVE}`,
};

/** sudo prints this only after it has accepted the password. */
const NO_RIGHT: Refusal = {
  pattern: new RegExp(
    "not in the sudoers file|is not allowed to|may not run sudo|not permitted|account validation failure|I'm afraid I can't do that",
    'i',
  ),
  words: ({ user }) => `does not let ${user} become root with sudo`,
  hint: rightFor,
};

/** Messages of sudo 1.8 and 1.9, and of sudo-rs. The first match counts. */
const REFUSALS: readonly Refusal[] = [
  NO_RIGHT,
  {
    pattern: /you must have a tty|no tty present and no askpass/i,
    words: ({ user }) => `allows sudo for ${user} only on a terminal`,
    hint: ({ user }) =>
      `switch requiretty off for ${user} (with visudo: Defaults:${user} !requiretty), then run the command again`,
  },
  {
    pattern: /a password is required|interactive authentication is required/i,
    words: ({ user }) => `needs a sudo password for ${user}`,
    hint: ({ user }) =>
      `${HOW_TO_GIVE}. Or allow sudo without a password (with visudo: ${user} ALL=(ALL:ALL) NOPASSWD: ALL)`,
  },
  WRONG,
  {
    pattern: /sudo['\u2019:"]*:? .*(not found|no such file)/i,
    words: () => 'has no sudo',
    hint: () => 'install sudo there (Debian: apt-get install sudo, as root), or log in as root (ssh.user)',
  },
];

/** The end of a session in which sudo never started the program. */
interface SudoEnd {
  readonly exitCode: number;
  readonly stderr: string;
}

/** Why sudo did not start the program, based on the end of the session. Undefined if sudo was not the reason. */
export function sudoFailure(target: HostTarget, { exitCode, stderr }: SudoEnd): AppError | undefined {
  if (!needsSudo(target) || stderr.includes(SUDO_LETS_IN)) return undefined;
  const said = withoutMarks(stderr);
  const isOfSudo = exitCode === NOT_FOUND || /^(Sorry, |sudo(-rs)?: |.* is not in the sudoers)/m.test(said);
  const refusal = isOfSudo ? REFUSALS.find(({ pattern }) => pattern.test(said)) : undefined;
  return refusal === undefined ? undefined : refused(target, stderr, refusal);
}

/**
 * The verdict if sudo ended after it got the password.
 * The password counts as rejected, whatever the message is, unless the user only lacks the right to use sudo.
 */
export function endedAfterPassword(target: HostTarget, end: SudoEnd): SudoVerdict {
  const isRight = NO_RIGHT.pattern.test(withoutMarks(end.stderr));
  return { error: sudoFailure(target, end) ?? refused(target, end.stderr, WRONG), isOfPassword: !isRight };
}

/**
 * The result of sudo: success, a lost connection, or an error. `isOfPassword` means that sudo rejected the password.
 */
export type SudoVerdict = 'in' | 'lost' | { readonly error: AppError; readonly isOfPassword: boolean };

/** The error if sudo asks again for the same password. */
export function wrongPassword(target: HostTarget, stderr: string): AppError {
  return refused(target, stderr, WRONG);
}

/** The error if sudo neither showed its prompt nor started the program. */
export function silentSudo(target: HostTarget, stderr: string): AppError {
  return refused(target, stderr, {
    words: ({ user }) => `did not show the password prompt of sudo for ${user}`,
    hint: (host) =>
      `check what sudo asks: ${manualCommand(host, 'sudo -k -v')}. kubewright cannot enter a second factor: allow sudo without one for ${host.user}, or log in as root (ssh.user)`,
  });
}

/** The error if another machine has rejected this user's password, so this machine did not get it. */
export function notTold(target: HostTarget, first: HostTarget): AppError {
  return new AppError(
    'sudo-refused',
    `kubewright did not send the sudo password of ${target.user} to ${target.name} (${target.address}): ${first.name} (${first.address}) rejected it`,
    {
      hint: WRONG.hint(first),
    },
  );
}

/** The error if a machine asks for the password, and nobody has checked its host key. */
export function notToldStranger({ user, name, address }: HostTarget, key: string): AppError {
  const message = `kubewright did not send the sudo password of ${user} to ${name} (${address}): its host key is new`;
  return new AppError('sudo-refused', message, {
    details: [`it shows ${key}`],
    hint: 'compare the key with /etc/ssh/ssh_host_*_key.pub on the machine, and set it as ssh.hostKey of the node',
  });
}

function refused(target: HostTarget, stderr: string, { words, hint }: Omit<Refusal, 'pattern'>): AppError {
  const details = lastLines(withoutMarks(stderr));
  return new AppError('sudo-refused', `${target.name} (${target.address}) ${words(target)}`, {
    hint: hint(target),
    details,
  });
}

/** Standard error without the prompts, and without everything before sudo started the program, such as its lecture. */
export function withoutMarks(stderr: string): string {
  const markIndex = stderr.lastIndexOf(SUDO_LETS_IN);
  return (markIndex < 0 ? stderr : stderr.slice(markIndex + SUDO_LETS_IN.length)).replaceAll(SUDO_ASKS, '');
}
