import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import { fetchFile, type Fetching } from './upstream/fetch-file.ts';
import { publishedSource } from './upstream/published-file.ts';

const CONSTANTS = 'cmd/kubeadm/app/constants/constants.go';

/**
 * The Go file in which kubeadm of this release names its images.
 * It comes from the published archive of the source code. Throws `artifact-failed`.
 */
export async function kubeadmConstants(kubernetes: string, fetching: Fetching): Promise<string> {
  const { signal } = fetching.asking;
  const file = publishedSource(kubernetes);
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-source-'));
  try {
    const archive = join(folder, 'source.tar.gz');
    await fetchFile(file, archive, fetching);
    // Kubernetes has two ways to make the archive (build/lib/release.sh). One of them adds a top folder.
    for (const member of [CONSTANTS, `kubernetes/${CONSTANTS}`]) {
      const { exitCode, stdout } = await runProgram('tar', ['-xzOf', archive, member], { signal, expect: 'any' });
      if (exitCode === 0) return stdout;
    }
    throw new AppError('artifact-failed', `${file.url} holds no ${CONSTANTS}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
