import { readPasswordFile } from '../../app/files/read-password-file.ts';
import { AppError } from '../../errors/app-error.ts';
import type { CliContext } from '../context.ts';
import type { SudoFlags } from '../flags/login-flags.ts';

/** The user who does not need sudo. */
const ROOT = 'root';

/**
 * The sudo password, asked for or read once. Undefined if no flag was given or all users are root.
 * Throws `usage`, `local-file`, `interrupted`.
 */
export async function sudoPasswordFor(
  usersOf: () => readonly string[],
  flags: SudoFlags,
  context: CliContext,
): Promise<string | undefined> {
  const { askSudoPassword, sudoPasswordFile, sudoPasswordEnv } = flags;
  const given = [askSudoPassword === true, sudoPasswordFile !== undefined, sudoPasswordEnv !== undefined].filter(
    Boolean,
  );
  if (given.length > 1)
    throw new AppError(
      'usage',
      '--ask-sudo-password, --sudo-password-file and --sudo-password-env cannot be used together',
      { hint: 'use one of them' },
    );
  if (given.length === 0) return undefined;
  const users = [...new Set(usersOf())].filter((user) => user !== ROOT);
  if (users.length === 0) return undefined;
  if (sudoPasswordFile !== undefined)
    return notEmpty(
      await readPasswordFile(sudoPasswordFile, context.interruption.signal),
      `the first line of ${sudoPasswordFile}`,
    );
  if (sudoPasswordEnv !== undefined)
    return notEmpty(context.takeVariable(sudoPasswordEnv) ?? '', 'the variable that --sudo-password-env names');
  return notEmpty(await asked(context, users), 'your input');
}

async function asked({ askSecret, terminal }: CliContext, users: readonly string[]): Promise<string> {
  if (!terminal.canAskSecret)
    throw new AppError('usage', '--ask-sudo-password needs a terminal', {
      hint: 'without a terminal, use --sudo-password-file FILE or --sudo-password-env NAME',
    });
  const password = await askSecret(`sudo password of ${users.join(', ')}`);
  if (password === undefined) throw new AppError('interrupted', 'no password was given', { changed: 'nothing' });
  return password;
}

/** Does not repeat the given value, because it may be the password itself. */
const HOW =
  'give the NAME of a variable with --sudo-password-env, or a FILE with --sudo-password-file. Never write the password itself on the command line';

/**
 * The password must be exactly one line. Anything else is a mistake that would count as a failed
 * login on every machine.
 */
function notEmpty(password: string, where: string): string {
  if (password === '' || password.includes('\n'))
    throw new AppError(
      'usage',
      `${where} is not a password: it is ${password === '' ? 'empty or missing' : 'longer than one line'}`,
      { hint: HOW },
    );
  return password;
}
