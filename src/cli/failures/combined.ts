import { AppError } from '../../errors/app-error.ts';

/** Combines several problems of one command line into one error. */
export function combined([first, ...others]: readonly [AppError, ...AppError[]]): AppError {
  if (others.length === 0) return first;
  return new AppError(first.code, first.message, {
    hint: first.hint,
    details: [...first.details, ...others.map(({ message }) => message)],
    cause: first,
  });
}
