import type { Architecture } from '../catalogue/architectures.ts';
import { architectureNamed } from '../catalogue/architectures.ts';
import { AppError } from '../errors/app-error.ts';

export type { Architecture };

/** The architecture of the workstation, which lab machines share. */
export function hostArchitecture(): Architecture {
  const found = architectureNamed(process.arch);
  if (found !== undefined) return found;
  throw new AppError('artifact-failed', `kubewright has no programs for the processor architecture ${process.arch}`, { hint: 'use an amd64 or arm64 machine for this command' });
}

/** The architecture for commands that look at no node and name none. The processor of a Mac says nothing about its user's servers. */
export function usualArchitecture(): Architecture {
  return (process.platform === 'linux' ? architectureNamed(process.arch) : undefined) ?? 'amd64';
}
