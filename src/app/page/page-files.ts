import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../errors/app-error.ts';

/** The bundle of `src/page`. */
export interface PageFiles {
  readonly script: string;
  readonly style: string;
}

/**
 * Reads the folder `page`, which `scripts/bundle.js` writes next to the entry of the program.
 * This module is in that entry or in one of its chunks.
 */
export async function readPageFiles(): Promise<PageFiles> {
  const folder = [join(import.meta.dirname, 'page'), join(import.meta.dirname, '../page')].find((each) =>
    existsSync(join(each, 'page.js')),
  );
  if (folder === undefined)
    throw new AppError('internal', 'this build of kubewright has no page', {
      hint: 'start kubewright with bin/kubewright, or install the packed file',
    });
  const [script, style] = await Promise.all([
    readFile(join(folder, 'page.js'), 'utf8'),
    readFile(join(folder, 'page.css'), 'utf8'),
  ]);
  return { script, style };
}
