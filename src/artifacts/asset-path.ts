import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * A file in the folder `assets`, which is next to the package's own package.json, both in a checkout and in an
 * installed package.
 */
export function assetPath(folder: string, file: string): string {
  let dir = import.meta.dirname;
  while (!existsSync(join(dir, 'assets', folder, file)) && dirname(dir) !== dir) dir = dirname(dir);
  return join(dir, 'assets', folder, file);
}
