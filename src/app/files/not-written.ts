import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { command } from '../../shell/quote.ts';
import { systemWords } from '../../util/system-words.ts';

/**
 * The error for a file that cannot be written. It names the file that the user asked for,
 * never the temporary one next to it.
 */
export function notWritten(what: string, path: string, cause: unknown): AppError {
  if (isFolder(path))
    return new AppError('local-file', `${what} cannot be written to ${path}: it is a directory`, {
      hint: 'name a file in that directory',
      cause,
    });
  const folder = dirname(resolve(path));
  const lacksFolder = !existsSync(folder);
  return new AppError(
    'local-file',
    `${what} cannot be written to ${path}: ` +
      (lacksFolder ? `the directory ${folder} does not exist` : systemWords(cause)),
    {
      hint: lacksFolder
        ? `create it with ${command('mkdir', '-p', folder)}, or name another file`
        : 'name a file in a writable directory',
      cause,
    },
  );
}

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
