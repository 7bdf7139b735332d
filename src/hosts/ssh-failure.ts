import { AppError } from '../errors/app-error.ts';
import { NO_COMMANDS, type HostTarget } from './host.ts';
import { manualCommand } from './ssh-arguments.ts';
import { moreTimeHint } from './timeout-factor.ts';

export interface Failure {
  readonly pattern: RegExp;
  /** Text after "cp-1 (10.0.0.11)". */
  readonly words: string;
  /** Whether the next try may succeed without any change by a person. */
  readonly passing: boolean;
  readonly hint: (target: HostTarget) => string;
  /** For a jump host, if it differs. */
  readonly jumpHint?: (jump: HostTarget) => string;
}

const SSH_PORT = 22;
/** sshd accepts the login, prints this, and ends the session with exit code 1. */
const EXPIRED_PASSWORD = /Password change required but no TTY available/;

const byHand = (target: HostTarget): string => `to test the login: ${manualCommand(target)}`;

/** Messages of OpenSSH (8.x to 10.x). The first match counts. */
const FAILURES: readonly Failure[] = [
  {
    pattern: /REMOTE HOST IDENTIFICATION HAS CHANGED|Host key for .* has changed/i,
    words: 'has another host key than the known one: it was installed again, or someone intercepts the connection',
    passing: false,
    hint: (target) =>
      `if it was installed again, remove the old key with ssh-keygen -R ${knownName(target)}${inFile(target)}. Then log in once and check the new key: ${manualCommand(target)}`,
  },
  {
    pattern: /Host key verification failed|host key is known for/i,
    words: 'has an unknown host key',
    passing: false,
    hint: (target) =>
      target.knownHostsFile === undefined
        ? `log in once and check the key that ssh shows: ${manualCommand(target)}. Or name a file with the key in knownHostsFile. For a new machine, you can pass --accept-host-keys to apply`
        : `add the host key to ${target.knownHostsFile}`,
    jumpHint: (jump) =>
      `log in once and check the key that ssh shows: ${manualCommand(jump)}. Or set it in spec.ssh.jumpHostKeys, or pass --accept-host-keys to apply`,
  },
  {
    pattern: EXPIRED_PASSWORD,
    words: 'runs no commands, because the password of the login has expired',
    passing: false,
    hint: (target) => `log in once as ${target.user} with ssh, without a command, and set a new password`,
  },
  {
    pattern: /Load key .*: bad permissions.*Permission denied/is,
    words: 'rejected the login',
    passing: false,
    hint: (target) =>
      `ssh ignored a key file that others can read. Run chmod 600 on it, and name the private key, not the .pub file; ${byHand(target)}`,
  },
  {
    pattern: /Permission denied|Too many authentication failures|No supported authentication methods/i,
    words: 'rejected the login',
    passing: false,
    hint: (target) =>
      `check the user (${target.user}) and the SSH key. kubewright asks for no password, and a key with a passphrase must be in your ssh agent (ssh-add); ${byHand(target)}`,
  },
  {
    pattern: /Could not resolve hostname/i,
    words: 'has a name that does not resolve',
    passing: false,
    hint: (target) => `check the address in the cluster file; ${byHand(target)}`,
  },
  {
    pattern: new RegExp(
      'Bad (owner or permissions|configuration option)|keyword .* extra arguments|' +
        'unsupported option|Load key|UNPROTECTED PRIVATE KEY',
      'i',
    ),
    words: 'was not contacted: ssh rejects its configuration or the key file on your workstation',
    passing: false,
    hint: (target) => `fix what ssh reports below; ${byHand(target)}`,
  },
  {
    pattern: /Connection refused/i,
    words: 'refused the connection',
    passing: true,
    hint: (target) => `check that sshd runs there, and the address; ${byHand(target)}`,
  },
  {
    pattern: /timed out during banner exchange|Timeout, server \S+ not responding/i,
    words: 'did not answer in time',
    passing: true,
    hint: (target) => `check that the machine is on; ${moreTimeHint()}; ${byHand(target)}`,
  },
  {
    pattern: /timed out|timeout/i,
    words: 'did not answer in time',
    passing: true,
    hint: (target) => `check that the machine is on, and that no firewall blocks SSH; ${byHand(target)}`,
  },
  {
    pattern: /No route to host|Network is unreachable/i,
    words: 'cannot be reached over the network',
    passing: true,
    hint: (target) => `check address and routes; ${byHand(target)}`,
  },
];

/** The name of the host in a known_hosts file (sshd(8)). */
function knownName({ address, port }: HostTarget): string {
  return port === undefined || port === SSH_PORT ? address : `'[${address}]:${port}'`;
}

export function dialled({ address, port }: HostTarget): string {
  return port === undefined || port === SSH_PORT ? address : `${address}:${port}`;
}

function inFile(target: HostTarget): string {
  return target.knownHostsFile === undefined ? '' : ` -f ${target.knownHostsFile}`;
}

/** If a connection through jump hosts is lost, ssh's messages do not show which host failed. */
function throughJump({ jump }: HostTarget): string {
  return jump === undefined || jump === 'none'
    ? ''
    : `; the connection goes through ${jump}, so the messages of ssh below may be about that host`;
}

const DETAIL_LINES = 10;

const NOT_AS_PINNED: Failure = {
  pattern: /Host key verification failed/,
  words: 'has another host key than the pinned one: it was installed again, or someone intercepts the connection',
  passing: false,
  hint: ({ name }) =>
    `if it was installed again, set its new key as ssh.hostKey of the node. For a node without hostKey, you can also run kubewright apply --accept-host-keys --allow reinstalled=${name}`,
  jumpHint: ({ name }) => `if it was installed again, set its new key for ${name} in spec.ssh.jumpHostKeys`,
};

/** For a pinned key, only the fingerprint. The other lines of ssh advise to edit a temporary file. */
export function detailsOf(stderr: string): readonly string[] {
  const shown = /^Offending .* in .*\d\.keys:/m.test(stderr) ? /SHA256:[\w+/]+/.exec(stderr)?.[0] : undefined;
  return shown === undefined ? lastLines(stderr) : [`it shows the key ${shown}`];
}

export function causeOf(stderr: string, pinnedKey?: string): Failure | undefined {
  if (pinnedKey !== undefined && NOT_AS_PINNED.pattern.test(stderr)) return NOT_AS_PINNED;
  return FAILURES.find(({ pattern }) => pattern.test(stderr));
}

/**
 * Translates the messages of ssh after a failed or lost connection.
 * `retry: 'safe'` if another try may succeed without changes.
 */
export function sshFailure(target: HostTarget, stderr: string): AppError {
  const failure = causeOf(stderr, target.hostKey);
  const words = failure?.words ?? 'closed the connection';
  return new AppError(
    'host-unreachable',
    `${target.name} (${dialled(target)}) ${words}${failure?.passing === false ? '' : throughJump(target)}`,
    {
      hint: (failure?.hint ?? byHand)(target),
      retry: (failure?.passing ?? true) ? 'safe' : 'never',
      details: detailsOf(stderr),
    },
  );
}

/**
 * The error for a login that does not run the requested command, such as root's on cloud images.
 * Causes are `command=` in authorized_keys, `ForceCommand`, or a shell that allows no logins.
 */
export function loginAnswered(target: HostTarget, said: readonly string[]): AppError {
  return new AppError(
    'host-unreachable',
    `${target.name} (${dialled(target)}) lets ${target.user} log in, but runs no commands: "${said[0] ?? ''}"`,
    {
      hint: `use the login that the message names (ssh.user in the cluster file), or remove command= from the key in authorized_keys of ${target.user}; ${byHand(target)}`,
      retry: 'never',
      details: said,
      found: { code: NO_COMMANDS, node: target.name },
    },
  );
}

/** The error for a login whose start-up file replaces the shell. The new shell never gets the command. */
export function shellReplaced(target: HostTarget): AppError {
  const what = `lets ${target.user} log in, but starts another shell instead of the command`;
  return new AppError('host-unreachable', `${target.name} (${dialled(target)}) ${what}`, {
    hint: `look for a line like "exec bash" in ~/.bashrc or ~/.zshenv of ${target.user}. Remove it, or limit it to interactive shells: case $- in *i*) exec bash ;; esac`,
    found: { code: NO_COMMANDS, node: target.name },
    retry: 'never',
  });
}

/** Whether an sshd closed the connection before authentication. It may be that of the machine or of a jump host. */
export function isDropped(stderr: string): boolean {
  return (
    /kex_exchange_identification: |Connection (closed|reset) by (remote host|UNKNOWN|\S+) port/i.test(stderr) &&
    !/Permission denied|Host key/i.test(stderr)
  );
}

/** Whether sshd ran no command, because it first wants a new password. */
export function isPasswordExpired(stderr: string): boolean {
  return EXPIRED_PASSWORD.test(stderr);
}

/** Whether the limit of ssh ended while it waited for sshd's greeting. */
export function isGreetingLate(stderr: string): boolean {
  return /timed out during banner exchange/i.test(stderr);
}

/** The last lines that are not empty. */
export function lastLines(text: string): readonly string[] {
  return text
    .split(/\r?\n/)
    .map((line) => line.trimEnd())
    .filter((line) => line !== '')
    .slice(-DETAIL_LINES);
}
