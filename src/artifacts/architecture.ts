import { architectureNamed, type Architecture } from '../catalogue/architectures.ts';
import { AppError } from '../errors/app-error.ts';

/** The system and the processor that a program is for, with Go's names. */
export interface Platform {
  readonly os: 'linux' | 'darwin';
  readonly architecture: Architecture;
}

/** Undefined if nobody publishes programs for the workstation. */
export function workstationPlatform(): Platform | undefined {
  const [os, architecture] = [process.platform, architectureNamed(process.arch)];
  return (os === 'linux' || os === 'darwin') && architecture !== undefined ? { os, architecture } : undefined;
}

/** The architecture of the workstation, which lab machines share. */
export function hostArchitecture(): Architecture {
  const found = architectureNamed(process.arch);
  if (found !== undefined) return found;
  throw new AppError('artifact-failed', `kubewright has no programs for the processor architecture ${process.arch}`, {
    hint: 'use an amd64 or arm64 machine for this command',
  });
}

/**
 * The architecture of the nodes whose programs also run on the workstation. Undefined if there is none, as on macOS.
 */
export function nativeArchitecture(): Architecture | undefined {
  return process.platform === 'linux' ? architectureNamed(process.arch) : undefined;
}

/**
 * The architecture for commands that look at no node and name none.
 * The processor of a Mac says nothing about its user's servers.
 */
export function usualArchitecture(): Architecture {
  return nativeArchitecture() ?? 'amd64';
}
