import { command } from '../../shell/quote.ts';
import type { PackageManagerShell } from './package-manager.ts';
import type { PackageUpdate } from '../../facts/machine/os-updates.ts';

/** Installs no recommended packages, like apt. dnf itself waits for another dnf that runs. */
const INSTALL = ['dnf', 'install', '-y', '-q', '--setopt=install_weak_deps=False'];

/** `NAME-VERSION.ARCH`, from `NAME.ARCH`. */
const exact = ({ name, to }: PackageUpdate): string => name.replace(/(\.\w+)?$/, (architecture) => `-${to}${architecture}`);

/** Unlike install, upgrade keeps the reason for which a package is there. It takes only updates, and brings their dependencies along. A dead source was accepted with the plan. */
function updateCommand(packages: readonly PackageUpdate[], ...options: readonly string[]): string {
  const named = packages.filter(({ isDependency }) => isDependency !== true).map(exact);
  return command('dnf', 'upgrade', '-y', '--setopt=install_weak_deps=False', '--setopt=*.skip_if_unavailable=True', ...options, ...named);
}

export const dnfManager: PackageManagerShell = {
  isInstalled: (name) => `${command('rpm', '-q', '--quiet', '--whatprovides', name)} 2>/dev/null`,
  installCommand: (names) => command(...INSTALL, ...names),
  // dnf's cached repository data may be old.
  install: (names) => [`${command(...INSTALL, ...names)} || ${command(...INSTALL, '--refresh', ...names)}`],
  download: (packages) => [updateCommand(packages, '--downloadonly')],
  updateCommand,
  // dnf succeeds if it finds only some of them.
  update: (packages) => [
    updateCommand(packages, '--setopt=metadata_expire=-1'),
    `${command('rpm', '-q', ...packages.map(exact))} > "$KW_IN/found" || { grep 'not installed' "$KW_IN/found"; exit 1; }`,
  ],
};
