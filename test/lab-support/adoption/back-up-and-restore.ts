import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { parse } from 'yaml';
import type { BackupJson } from '../../../src/contract/backup.ts';
import { mustKubewright } from '../kubewright.ts';
import type { AdoptedLab } from './foreign-lab.ts';

/** Takes a backup, and replaces the running cluster with it. */
export async function backUpAndRestore({ file, directory }: AdoptedLab): Promise<void> {
  const [key, identity] = [await generateX25519Identity(), join(directory, 'backup.key')];
  writeFileSync(identity, key, { mode: 0o600 });
  const made = await mustKubewright([
    'backup',
    '--out',
    join(directory, 'backups'),
    '--recipient',
    await identityToRecipient(key),
    '-f',
    file,
    '--output',
    'json',
  ]);
  const { path } = JSON.parse(made.stdout) as BackupJson;
  const { name } = (parse(readFileSync(file, 'utf8')) as { readonly metadata: { readonly name: string } }).metadata;
  await mustKubewright([
    'restore',
    path,
    '--identity',
    identity,
    '--allow',
    `restore=${name},replace=${name}`,
    '-f',
    file,
    '--yes',
    '--source',
    'go',
  ]);
}
