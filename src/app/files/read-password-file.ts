import { AppError } from '../../errors/app-error.ts';
import { systemWords } from '../../util/system-words.ts';
import { readBoundedFile } from './read-bounded-file.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';

/** Reads the first line of a password file or pipe. No message shows any of it. Throws `local-file`. */
export async function readPasswordFile(path: string, signal: AbortSignal): Promise<string> {
  const read = await readBoundedFile(path, { limitBytes: INPUT_LIMITS.sudoPassword, signal }).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === undefined) throw error;
      return { refused: systemWords(error) };
    },
  );
  if ('refused' in read)
    throw new AppError('local-file', `password file ${path} cannot be read: ${read.refused}`, {
      hint: 'name a file or pipe with the password in its first line',
    });
  return read.text.split(/\r?\n/, 1)[0] ?? '';
}
