import { quote } from '../../shell/quote.ts';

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
