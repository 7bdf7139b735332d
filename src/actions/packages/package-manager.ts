import type { BlobRef } from '../kind.ts';
import type { PackageUpdate } from '../../facts/machine/os-updates.ts';

/** The commands of one package manager, as shell. */
export interface PackageManagerShell {
  /** A command that succeeds if the package is installed. */
  readonly isInstalled: (name: string) => string;
  /** A command that prints `NAME VERSION` for each installed package. */
  readonly listInstalled: string;
  /** The command that installs the packages, for people. */
  readonly installCommand: (names: readonly string[]) => string;
  /** Lines that install the packages in `"$@"` without questions, from the archive if there is one. */
  readonly install: (from: BlobRef | undefined) => readonly string[];
  /** Lines that fetch exactly these versions, and install nothing. */
  readonly download: (packages: readonly PackageUpdate[]) => readonly string[];
  /** The command that installs exactly these versions, for people. */
  readonly updateCommand: (packages: readonly PackageUpdate[]) => string;
  /** Lines that install them without questions. Changed configuration files stay. */
  readonly update: (packages: readonly PackageUpdate[]) => readonly string[];
}
