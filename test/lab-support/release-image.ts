import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { buildRelease } from '../../scripts/packaging/build-release.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { ROOT, start, type RunOptions, type Running } from './kubewright.ts';

/** A container of the Containerfile's image. It has the network of this host, but neither Node nor the checkout. */
export interface ReleaseImage {
  /** The result of `make release`. */
  readonly release: string;
  /** The working directory of commands. It has the same path inside and outside. */
  readonly home: string;
  readonly run: (command: readonly string[], options?: Omit<RunOptions, 'cwd'>) => Running;
}

/** Builds a release and its image in `directory`. The base is made from Debian's packages, so it needs no registry. */
export async function buildReleaseImage(directory: string): Promise<ReleaseImage> {
  const at = (name: string): string => join(directory, name);
  const storage = ['--storage-driver=vfs', `--root=${at('storage')}`, `--runroot=${at('run')}`];
  const buildah = (...words: readonly string[]) => runProgram('buildah', [...storage, ...words]);
  const [release, home] = [at('release'), at('home')];

  await buildRelease(ROOT, release);
  await runProgram('mmdebstrap', ['--variant=apt', '--skip=output/dev', 'bookworm', at('base.tar')]);
  await buildah('from', '--name=base', 'scratch');
  await buildah('add', 'base', at('base.tar'), '/');
  await buildah('commit', '--rm', 'base', 'localhost/base');
  const recipe = [`--file=${join(ROOT, 'Containerfile')}`, '--build-arg=BASE=localhost/base'];
  await buildah('build', '--isolation=chroot', '--pull-never', ...recipe, '--tag=localhost/kubewright', release);
  await buildah('from', '--name=workstation', '--pull-never', 'localhost/kubewright');
  await mkdir(home);

  const inside = ['run', '--isolation=chroot', `--volume=${home}:${home}`, `--workingdir=${home}`, 'workstation'];
  const run: ReleaseImage['run'] = (command, { env = {}, ...options } = {}) => {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    return start('buildah', [...storage, ...inside, '--', 'env', ...variables, ...command], options);
  };
  return { release, home, run };
}
