import { command } from '../shell/quote.ts';
import type { HostTarget } from './host.ts';
import { timeoutFactor } from './timeout-factor.ts';

/** ssh closes a silent connection after `ALIVE_SECONDS * ALIVE_TRIES`. */
const ALIVE_SECONDS = 5;
const ALIVE_TRIES = 3;
/** If kubewright is killed, the master connection ends after this idle time. */
const PERSIST_SECONDS = 120;

/**
 * Options of every connection. The user's ssh configuration still applies, except for settings that change the standard
 * streams or ask questions. With `BatchMode`, ssh's default `StrictHostKeyChecking=ask` rejects unknown host keys.
 * Another value from the user still applies.
 */
const COMMON = [
  '-T',
  '-x',
  '-a',
  ...options({
    BatchMode: 'yes',
    LogLevel: 'ERROR',
    ServerAliveCountMax: ALIVE_TRIES,
    RemoteCommand: 'none',
    PermitLocalCommand: 'no',
    ClearAllForwardings: 'yes',
  }),
];

/**
 * Arguments that limit how long a machine may take to accept the connection and to send sshd's greeting,
 * also through jump hosts.
 */
export function connectWithin(seconds: number): readonly string[] {
  return options({ ConnectTimeout: seconds });
}

/**
 * Opens the connection that all sessions share. The command returns when it is open, because `-f` moves ssh to the
 * background after the login.
 */
export function masterArguments(target: HostTarget, socketPath: string, extra: readonly string[]): readonly string[] {
  return [
    '-M',
    '-N',
    '-f',
    ...options({ ControlPersist: PERSIST_SECONDS * timeoutFactor() }),
    ...connection(target, socketPath, extra),
    '--',
    target.address,
  ];
}

/** One remote command over the shared connection. */
export function sessionArguments(
  target: HostTarget,
  socketPath: string,
  extra: readonly string[],
  remoteCommand: string,
): readonly string[] {
  return [
    ...options({ ControlMaster: 'no' }),
    ...connection(target, socketPath, extra),
    '--',
    target.address,
    remoteCommand,
  ];
}

/** Connects the standard streams to a port on the host, over the shared connection. */
export function forwardArguments(
  target: HostTarget,
  socketPath: string,
  extra: readonly string[],
  port: number,
): readonly string[] {
  const own = ['-W', `127.0.0.1:${port}`, ...options({ ControlMaster: 'no' })];
  return [...own, ...connection(target, socketPath, extra), '--', target.address];
}

/** The login without kubewright's other options. */
export function loginArguments(target: HostTarget): readonly string[] {
  return ['-l', target.user, ...access(target), '--', target.address];
}

/**
 * A command with which a person can reproduce the failure and see ssh's own messages and questions.
 * It uses a terminal if the remote command is not `true`.
 */
export function manualCommand(target: HostTarget, remote = 'true'): string {
  return command(
    'ssh',
    ...(remote === 'true' ? [] : ['-t']),
    ...access(target),
    `${target.user}@${target.address}`,
    remote,
  );
}

function connection(target: HostTarget, socketPath: string, extra: readonly string[]): readonly string[] {
  // If an option is given twice, ssh uses the first value. An earlier ProxyCommand also replaces ProxyJump.
  return [
    ...extra,
    ...COMMON,
    ...options({ ServerAliveInterval: ALIVE_SECONDS * timeoutFactor(), ControlPath: sshPath(socketPath) }),
    '-l',
    target.user,
    ...access(target),
  ];
}

function access(target: HostTarget): readonly string[] {
  return [
    ...(target.port === undefined ? [] : options({ Port: target.port })),
    ...(target.jump === undefined ? [] : options({ ProxyJump: target.jump })),
    ...(target.identityFile === undefined
      ? []
      : options({ IdentityFile: sshPath(target.identityFile), IdentitiesOnly: 'yes' })),
    ...(target.onlyKnownKey === true && target.knownHostsFile === undefined
      ? options({ StrictHostKeyChecking: 'yes' })
      : []),
    ...(target.knownHostsFile === undefined
      ? []
      : options({
          UserKnownHostsFile: sshPath(target.knownHostsFile),
          GlobalKnownHostsFile: '/dev/null',
          StrictHostKeyChecking: 'yes',
        })),
  ];
}

export function options(values: Readonly<Record<string, string | number>>): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
}

/** ssh splits values at blanks and expands `%`. A leading `~` keeps its meaning. */
export function sshPath(path: string): string {
  const plain = path.replaceAll('%', '%%');
  return /\s/.test(plain) ? `"${plain}"` : plain;
}
