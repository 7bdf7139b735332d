import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { BackupJson } from '../../src/contract/backup.ts';
import { mustKubewright } from './kubewright.ts';

/** Takes a backup with a new key. Returns the words with which `restore` finds and decrypts it. */
export async function takeBackup(clusterFile: string, directory: string): Promise<readonly string[]> {
  const [key, identity] = [await generateX25519Identity(), join(directory, 'backup.key')];
  writeFileSync(identity, `${key}\n`, { mode: 0o600 });
  const target = ['--out', join(directory, 'backups'), '--recipient', await identityToRecipient(key)];
  const { stdout } = await mustKubewright(['backup', ...target, '-f', clusterFile, '--output', 'json']);
  return [(JSON.parse(stdout) as BackupJson).path, '--identity', identity];
}
