import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import pLimit, { type LimitFunction } from 'p-limit';
import { hostLayout, type HostLayout } from '../shell/host-layout.ts';
import { ConnectionPool, connectionLimit } from './connection-pool.ts';
import type { Host, HostTarget } from './host.ts';
import { hostPrograms } from './host-programs.ts';
import { openSshHost } from './open-ssh-host.ts';
import { defaultPatience, type Patience } from './patience.ts';
import { Routes } from './routes.ts';
import { makeSocketDirectory } from './socket-directory.ts';
import { SshLink } from './ssh-link.ts';
import { SudoTrials } from './sudo-trials.ts';
import { onlyNamedKeys } from './only-named-keys.ts';

const CONNECT_SECONDS = 10;
const MAX_CONNECTING = 16;

export interface OpenSshOptions {
  /** An abort closes the connections, like disposing. */
  readonly signal: AbortSignal;
  /** Additional arguments for every ssh, such as `-p 2222`. */
  readonly sshArguments?: readonly string[];
  /**
   * Time within which a machine must accept the connection.
   * The user's factor does not apply: even a slow kernel does that at once.
   */
  readonly connectSeconds?: number | undefined;
  /** For users other than root whose sudo asks for a password. */
  readonly sudoPassword?: string | undefined;
  /** Use the same object for all hosts of one command, if they are opened at different times. */
  readonly sudoTrials?: SudoTrials;
  /** Like `sudoTrials`, one for the whole command. */
  readonly routes?: Routes;
  /** `defaultPatience` applies to missing values. */
  readonly patience?: Partial<Patience>;
  readonly layout?: HostLayout;
}

/** Machines by the name of their target. Disposing closes the connections, but scripts on the machines continue. */
export interface OpenSshHosts extends AsyncDisposable {
  readonly hosts: ReadonlyMap<string, Host>;
}

/** Hosts for these targets. Each connects when it is first needed, and all its sessions share one connection. */
export function openSshHosts(targets: readonly HostTarget[], options: OpenSshOptions): OpenSshHosts {
  const programs = hostPrograms(options.layout ?? hostLayout);
  const pool = new ConnectionPool(connectionLimit());
  const directory = makeSocketDirectory();
  const connecting = limits();
  const { sshArguments = [], connectSeconds = CONNECT_SECONDS, sudoPassword, sudoTrials = new SudoTrials() } = options;
  const patience = { ...defaultPatience(), ...options.patience };
  const settings = {
    sudoPassword,
    sudoTrials,
    connectSeconds,
    patience,
    pool,
    routes: options.routes ?? new Routes(sshArguments),
  };
  const argumentsFor = ({ knownHostsFile }: HostTarget): readonly string[] =>
    knownHostsFile === undefined ? sshArguments : [...sshArguments, ...onlyNamedKeys()];
  const links = targets.map(
    (target, index) =>
      new SshLink(target, {
        ...settings,
        sshArguments: argumentsFor(target),
        connecting: connecting(target),
        socketPath: join(directory, String(index)),
      }),
  );
  const hosts = links.map((link) => [link.target.name, openSshHost(link, programs, patience)] as const);
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= closeAll(links, directory));
  options.signal.addEventListener('abort', () => void close(), { once: true });
  return { hosts: new Map(hosts), [Symbol.asyncDispose]: close };
}

/**
 * How many hosts may connect at the same time. All machines that are reached directly share one limit, and each jump
 * host has its own. `RouteTrials` lowers the number for the sshd of a jump host.
 */
function limits(): (target: HostTarget) => LimitFunction {
  const byJump = new Map<string | undefined, LimitFunction>();
  return ({ jump }) => {
    const limit = byJump.get(jump) ?? pLimit(MAX_CONNECTING);
    byJump.set(jump, limit);
    return limit;
  };
}

async function closeAll(links: readonly SshLink[], directory: string): Promise<void> {
  await Promise.all(links.map((link) => link.close()));
  await rm(directory, { recursive: true, force: true });
}
