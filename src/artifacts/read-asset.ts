import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { embeddedFile } from '../process/embedded-file.ts';

/** The text of a file in the folder `assets`, which is inside the executable, or next to kubewright's package.json. */
export function readAsset(name: string): string {
  const path = `assets/${name}`;
  return embeddedFile(path) ?? readFileSync(findAbove(path), 'utf8');
}

function findAbove(path: string): string {
  let dir = import.meta.dirname;
  while (!existsSync(join(dir, path)) && dirname(dir) !== dir) dir = dirname(dir);
  return join(dir, path);
}
