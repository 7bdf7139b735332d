import type { PackageManager, PackageUpdate } from '../../facts/machine/os-updates.ts';
import { command } from '../../shell/quote.ts';
import { aptManager } from './apt.ts';
import type { PackageManagerShell } from './package-manager.ts';

/** Installs no recommended packages, like apt. dnf itself waits for another dnf that runs. */
const INSTALL = ['dnf', 'install', '-y', '-q', '--setopt=install_weak_deps=False'];

/**
 * `kw_dnf_install ARGUMENT...`. An sshd of RHEL 9 can refuse a newer OpenSSL, and its package does not say so
 * (Kubespray 11732). So if dnf would change that library, the same transaction upgrades OpenSSH.
 * dnf has no simulation: it prints the transaction, and fails because the answer is no.
 */
const INSTALL_MISSING = `kw_dnf_install() {
  said=$(LC_ALL=C dnf install --assumeno --setopt=install_weak_deps=False "$@" 2>&1) ||
    case $said in *'Operation aborted'*) ;; *) printf '%s\\n' "$said"; return 1 ;; esac
  if printf '%s\\n' "$said" | grep -qE '^ openssl-libs( |$)'; then
    set -- --best "$@"
    for name in openssh openssh-server openssh-clients; do ! rpm -q --quiet "$name" || set -- "$@" "$name"; done
  fi
  ${command(...INSTALL)} "$@"
}`;

/** `NAME-VERSION.ARCH`, from `NAME.ARCH`. */
const exact = ({ name, to }: PackageUpdate): string =>
  name.replace(/(\.\w+)?$/, (architecture) => `-${to}${architecture}`);

/**
 * Unlike install, upgrade keeps the reason for which a package is there.
 * It takes only updates, and brings their dependencies along. A dead source was accepted with the plan.
 */
function updateCommand(packages: readonly PackageUpdate[], ...options: readonly string[]): string {
  const named = packages.filter(({ isDependency }) => isDependency !== true).map(exact);
  return command(
    'dnf',
    'upgrade',
    '-y',
    '--setopt=install_weak_deps=False',
    '--setopt=*.skip_if_unavailable=True',
    ...options,
    ...named,
  );
}

const QUERY = ['rpm', '-q', '--quiet'];

const dnfManager: PackageManagerShell = {
  isInstalled: (name) => `{ ${command(...QUERY, '--whatprovides', name)} || ${command(...QUERY, name)}; } 2>/dev/null`,
  listInstalled: command('rpm', '-qa', '--qf', '%{NAME}.%{ARCH} %{EVR}\\n'),
  installCommand: (names) => `${command(...INSTALL, ...names)} # only the missing ones`,
  // dnf's cached repository data may be old.
  install: () => [INSTALL_MISSING, 'kw_dnf_install "$@" || kw_dnf_install --refresh "$@"'],
  download: (packages) => [updateCommand(packages, '--downloadonly')],
  updateCommand,
  // dnf succeeds if it finds only some of them.
  update: (packages) => [
    updateCommand(packages, '--setopt=metadata_expire=-1'),
    `${command('rpm', '-q', ...packages.map(exact))} > "$KW_IN/found" || ` +
      `{ grep 'not installed' "$KW_IN/found"; exit 1; }`,
  ],
};

export const packageManagers: Readonly<Record<PackageManager, PackageManagerShell>> = {
  apt: aptManager,
  dnf: dnfManager,
};
