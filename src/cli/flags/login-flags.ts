import { quote } from '../../shell/quote.ts';
import { parseCount } from './flags.ts';

export interface BootTimeoutFlag {
  readonly bootTimeout?: number;
}

export const bootTimeoutFlag = {
  bootTimeout: {
    kind: 'parsed',
    parse: parseCount,
    optional: true,
    placeholder: 'SECONDS',
    brief: 'how long to wait for new machines; by default 180 for SSH and 900 for cloud-init',
  },
} as const;

export interface HostKeysFlag {
  readonly acceptHostKeys?: boolean;
}

export const hostKeysFlag = {
  acceptHostKeys: {
    kind: 'boolean',
    optional: true,
    withNegated: false,
    brief: 'accept unknown SSH host keys of new machines; a run pins them in cluster.lock',
  },
} as const;

export const hostKeysWords = ({ acceptHostKeys }: HostKeysFlag): string =>
  acceptHostKeys === true ? ' --accept-host-keys' : '';

/** Sources of the sudo password, which only users other than root need. Only one of the three may be given. */
export interface SudoFlags {
  readonly askSudoPassword?: boolean;
  readonly sudoPasswordFile?: string;
  readonly sudoPasswordEnv?: string;
}

export const sudoFlags = {
  askSudoPassword: {
    kind: 'boolean',
    optional: true,
    withNegated: false,
    brief: 'ask once for the sudo password of users other than root',
  },
  sudoPasswordFile: {
    kind: 'parsed',
    parse: String,
    optional: true,
    placeholder: 'FILE',
    brief: 'read the sudo password from the first line of this file or pipe',
  },
  sudoPasswordEnv: {
    kind: 'parsed',
    parse: String,
    optional: true,
    placeholder: 'NAME',
    brief: 'read the sudo password from this environment variable',
  },
} as const;

/** The same flags for the next proposed command, each with a leading space. */
export function sudoWords({ askSudoPassword, sudoPasswordFile, sudoPasswordEnv }: SudoFlags): string {
  return [
    askSudoPassword === true ? ' --ask-sudo-password' : '',
    sudoPasswordFile === undefined ? '' : ` --sudo-password-file ${quote(sudoPasswordFile)}`,
    sudoPasswordEnv === undefined ? '' : ` --sudo-password-env ${quote(sudoPasswordEnv)}`,
  ].join('');
}
