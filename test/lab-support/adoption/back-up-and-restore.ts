import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { mustKubewright } from '../kubewright.ts';
import { takeBackup } from '../take-backup.ts';
import type { AdoptedLab } from './foreign-lab.ts';

/** Takes a backup, and replaces the running cluster with it. */
export async function backUpAndRestore({ file, directory }: AdoptedLab): Promise<void> {
  const backup = await takeBackup(file, directory);
  const { name } = (parse(readFileSync(file, 'utf8')) as { readonly metadata: { readonly name: string } }).metadata;
  await mustKubewright([
    'restore',
    ...backup,
    '--allow',
    `restore=${name},replace=${name}`,
    '-f',
    file,
    '--yes',
    '--source',
    'go',
  ]);
}
