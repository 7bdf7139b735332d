import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The text of a program in shell, awk or Perl, by its path below `src`.
 * A build replaces this module by one that contains all of them (`scripts/embed-programs.js`).
 */
export function programFile(path: string): string {
  return readFileSync(join(import.meta.dirname, '..', path), 'utf8');
}
