import type { Architecture } from '../catalogue/architectures.ts';
import { nativeArchitecture } from './architecture.ts';

/** Debian's names for its cross compilers and for the folders of libraries. */
const TRIPLETS: Readonly<Record<Architecture, string>> = { amd64: 'x86_64-linux-gnu', arm64: 'aarch64-linux-gnu' };

export const isCrossBuild = (architecture: Architecture): boolean => architecture !== nativeArchitecture();

/** The C compiler that makes programs for this architecture. */
export const compilerFor = (architecture: Architecture): string =>
  isCrossBuild(architecture) ? `${TRIPLETS[architecture]}-gcc` : 'gcc';

/** Lets Go use the C compiler and the libraries of this architecture. */
export function cgoVariables(architecture: Architecture): Readonly<Record<string, string>> {
  return isCrossBuild(architecture)
    ? { CC: compilerFor(architecture), PKG_CONFIG_LIBDIR: `/usr/lib/${TRIPLETS[architecture]}/pkgconfig` }
    : {};
}

/** mmdebstrap's options for packages that it only unpacks. It runs none of their programs, so it needs no emulator. */
export const unpackingFor = (architecture: Architecture): readonly string[] => [
  '--variant=extract',
  `--architectures=${architecture}`,
  '--skip=check/qemu',
];
