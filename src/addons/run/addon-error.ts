import { AppError } from '../../errors/app-error.ts';

/** The error for files of an add-on that cannot be used. */
export function invalidAddon(
  name: string,
  why: string,
  more: { readonly details?: readonly string[]; readonly hint?: string; readonly cause?: unknown } = {},
): AppError {
  return new AppError('addon-invalid', `add-on ${name}: ${why}`, { ...more, changed: 'nothing' });
}
