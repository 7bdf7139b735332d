import { lstat, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import { allowMissing } from '../util/allow-missing.ts';
import type { Artifact } from './artifact.ts';

interface Unpacking {
  /** The full name of an image in the archive. */
  readonly image: string;
  readonly program: string;
  readonly folder: string;
  readonly signal: AbortSignal;
}

const blobOf = (digest: string): string => `blobs/${digest.replace(':', '/')}`;

/** Copies a program of a control plane out of its image, and returns its path. Throws `artifact-failed`. */
export async function unpackProgram(
  { path, images = [] }: Pick<Artifact, 'path' | 'images'>,
  { image, program, folder, signal }: Unpacking,
): Promise<string> {
  const member = `usr/local/bin/${program}`;
  const digest = images.find(({ name }) => name === image)?.digest;
  if (digest === undefined) throw new AppError('artifact-failed', `${path} holds no image ${image}`);
  const manifest = await runProgram('tar', ['-xOf', path, blobOf(digest)], { signal });
  const { layers } = JSON.parse(manifest.stdout) as { readonly layers: readonly { readonly digest: string }[] };
  // A later layer replaces the files of earlier ones.
  for (const layer of layers.toReversed()) {
    const blob = blobOf(layer.digest);
    await runProgram('tar', ['-xf', path, '-C', folder, blob], { signal });
    const { exitCode } = await runProgram('tar', ['-xf', join(folder, blob), '-C', folder, '--no-same-owner', member], {
      signal,
      expect: 'any',
    });
    await rm(join(folder, blob));
    // A link would lead to a program of the workstation.
    if (exitCode === 0 && (await lstat(join(folder, member)).catch(allowMissing))?.isFile() === true)
      return join(folder, member);
  }
  throw new AppError('artifact-failed', `kubewright cannot unpack /${member} from ${image} into ${folder}`);
}
