import type { SourceWish } from '../releases/artifact-source.ts';
import { AppError } from '../../errors/app-error.ts';

const BUNDLE = 'bundle:';

/** Reads `go`, `upstream` or `bundle:DIR`. Throws `usage`. */
export function parseSource(input: string): SourceWish {
  if (input === 'go' || input === 'upstream') return { source: input };
  const directory = input.startsWith(BUNDLE) ? input.slice(BUNDLE.length) : '';
  if (directory !== '') return { source: 'bundle', directory };
  throw new AppError('usage', 'write go, upstream or bundle:DIR');
}

/** Converts the result of `parseSource` back to the words of the command line. */
export function sourceWords(wish: SourceWish): string {
  return wish.source === 'bundle' ? `${BUNDLE}${wish.directory}` : wish.source;
}
