import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../src/process/run-program.ts';

/**
 * Installs conda-forge's programs of a Kubernetes release, and returns their folder.
 * Set `KUBEWRIGHT_OLDER_PROGRAMS` to keep them between runs.
 */
export async function condaKubernetes(version: string, scratch: string): Promise<string> {
  const prefix = join(process.env['KUBEWRIGHT_OLDER_PROGRAMS'] ?? scratch, version);
  if (!existsSync(join(prefix, 'bin/kubeadm')))
    await runProgram('micromamba', [
      'create',
      '-q',
      '-y',
      '-r',
      join(scratch, 'mamba'),
      '-p',
      prefix,
      '-c',
      'conda-forge',
      `kubernetes-server=${version}`,
      `kubernetes-client=${version}`,
    ]);
  return join(prefix, 'bin');
}
