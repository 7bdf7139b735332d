import { AppError } from '../../errors/app-error.ts';
import { systemWords } from '../../util/system-words.ts';

/** Converts any error to one that can be shown. After a request to stop, every error counts as the interruption. */
export function toAppError(error: unknown, signal: AbortSignal): AppError {
  const shown = error instanceof AppError ? error : (localFileError(error) ?? defect(error));
  if (!signal.aborted || shown.code === 'interrupted') return shown;
  const isAbort = error === signal.reason || (error instanceof Error && error.name === 'AbortError');
  return new AppError('interrupted', 'the command was interrupted', {
    details: isAbort ? [] : [shown.message, ...shown.details],
    cause: error,
  });
}

const FILE_SYSTEM_SAYS = new Set([
  'EACCES',
  'EPERM',
  'EROFS',
  'ENOSPC',
  'EDQUOT',
  'ENOTDIR',
  'EISDIR',
  'ENOENT',
  'ENAMETOOLONG',
  'ELOOP',
  'EIO',
  'EMFILE',
  'ENFILE',
]);

/**
 * Errors of the workstation's file system are not defects, for example a missing home directory or a full disk.
 * Covers all places that have no more exact message.
 */
function localFileError(error: unknown): AppError | undefined {
  const { code, syscall, path } = error as Partial<NodeJS.ErrnoException>;
  if (!(error instanceof Error) || syscall === undefined || code === undefined || !FILE_SYSTEM_SAYS.has(code))
    return undefined;
  return new AppError(
    'local-file',
    `${path ?? 'a file'} cannot be read or written: ${systemWords(error)} (${syscall})`,
    { cause: error },
  );
}

function defect(error: unknown): AppError {
  const lines = (error instanceof Error ? (error.stack ?? error.message) : String(error)).split('\n');
  return new AppError('internal', error instanceof Error ? error.message : String(error), {
    details: lines,
    cause: error,
  });
}
