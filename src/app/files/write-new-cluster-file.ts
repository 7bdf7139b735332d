import { AppError } from '../../errors/app-error.ts';
import { isFolder, notWritten } from './not-written.ts';
import { READABLE_MODE, writeWhole } from './write-whole.ts';

/** Throws `refused` if the file exists, and `local-file` for other failures. */
export async function writeNewClusterFile(path: string, text: string): Promise<void> {
  try {
    await writeWhole(path, text, { mode: READABLE_MODE, replace: false });
  } catch (cause) {
    const exists = (cause as NodeJS.ErrnoException).code === 'EEXIST' && !isFolder(path);
    throw exists
      ? new AppError('refused', `${path} already exists`, { hint: 'name another file with --out FILE', cause })
      : notWritten('the cluster file', path, cause);
  }
}
