import type { Architecture } from '../catalogue/architectures.ts';
import { runProgram } from '../process/run-program.ts';
import { assetPath } from './asset-path.ts';
import { compilerFor } from './cross-build.ts';

export interface PauseBuild {
  readonly version: string;
  readonly architecture: Architecture;
  readonly output: string;
  readonly signal: AbortSignal;
}

/** Compiles pause from kubewright's own source. It is static, because its image contains no other files. */
export async function buildPause({ version, architecture, output, signal }: PauseBuild): Promise<void> {
  const flags = [
    '-std=gnu11',
    '-Os',
    '-Wall',
    '-Werror',
    '-static',
    '-s',
    '-Wl,--build-id=none',
    `-DVERSION="${version}"`,
  ];
  await runProgram(compilerFor(architecture), [...flags, '-o', output, pauseSource()], { signal });
}

export function pauseSource(): string {
  return assetPath('pause', 'pause.c');
}
