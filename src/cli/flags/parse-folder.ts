import { AppError } from '../../errors/app-error.ts';

/**
 * Reads the directory for a bundle or a backup. Rejects `-o json`, which is probably a mistake: in all other commands,
 * `-o` is the output format. Throws `usage`.
 */
export function parseFolder(input: string): string {
  if (!['json', 'text', ''].includes(input)) return input;
  throw new AppError(
    'usage',
    `-o is a folder here. For JSON, write --output json. For a folder of this name, write ./${input}`,
  );
}
