import { readFile } from 'node:fs/promises';
import { AppError } from '../../errors/app-error.ts';
import { withoutYamlComments } from '../../spec/yaml-tokens.ts';
import { decodeText, encodeLike } from '../../util/decode-text.ts';
import type { LoadedCluster } from './cluster-file.ts';
import { notWritten } from './not-written.ts';
import { READABLE_MODE, writeWhole } from './write-whole.ts';

/**
 * Writes the edits of a cluster file, and keeps its encoding, owner and mode.
 * Throws `refused` if the file has changed since it was read, else `local-file`.
 */
export async function saveEditedFile({ path, edited }: Pick<LoadedCluster, 'path' | 'edited'>): Promise<void> {
  if (edited === undefined) return;
  try {
    const bytes = await readFile(path);
    const now = decodeText(bytes, withoutYamlComments);
    if ('refused' in now || now.text !== edited.before)
      throw new AppError('refused', `${path} was edited while kubewright made the plan`, {
        changed: 'nothing',
        hint: 'run the command again',
      });
    await writeWhole(path, encodeLike(edited.after, bytes), {
      mode: READABLE_MODE,
      replace: true,
      keeps: 'owner and mode',
    });
  } catch (cause) {
    if (cause instanceof AppError) throw cause;
    throw notWritten('the cluster file', path, cause);
  }
}
