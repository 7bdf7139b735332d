import { packageKey } from '../../facts/keys.ts';
import { command, quote } from '../../shell/quote.ts';
import { BLOB_DIR } from '../../shell/remote-paths.ts';
import { guardSshd } from '../packages/guard-sshd.ts';
import { packageManagers as managers } from '../packages/package-managers.ts';
import type { PackageManagerShell } from '../packages/package-manager.ts';
import type { BlobRef, Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { OWN_WARNING } from '../../util/own-words.ts';

/** Packages of the host's distribution. Only missing ones are installed. */
export interface PackagesAction {
  readonly kind: 'packages';
  readonly manager: 'apt' | 'dnf';
  readonly names: readonly string[];
  /**
   * Units of these packages that must never run. They are masked before the installation.
   * If a package is already installed, its unit belongs to somebody else and stays as it is.
   */
  readonly keepOff: readonly { readonly package: string; readonly unit: string }[];
  /**
   * An archive of the packages, as an apt repository of one folder.
   * Without it, they come from the machine's own mirror.
   */
  readonly from?: BlobRef;
}

function maskUnlessInstalled(
  { isInstalled }: PackageManagerShell,
  { package: name, unit }: PackagesAction['keepOff'][number],
): string {
  return (
    `${isInstalled(name)} || { ${command('kw_ledger', `/etc/systemd/system/${unit}`, 'masked')}; ` +
    `${command('systemctl', 'mask', '-q', unit)}; }`
  );
}

/** Adds a missing package to `"$@"`. apt and dnf would upgrade an installed one if they got its name. */
function collectIfMissing({ isInstalled }: PackageManagerShell, name: string): string {
  return `${isInstalled(name)} || { ${command('kw_ledger', name, 'package')}; set -- "$@" ${quote(name)}; }`;
}

export const packagesKind: Kind<PackagesAction> = {
  words: ({ names, from }) => `install packages ${names.join(' ')}${from === undefined ? '' : ' from the bundle'}`,
  effects: { disrupts: () => ['runtime'] },
  details: ({ names, manager }) => ({ command: managers[manager].installCommand(names) }),
  probes: ({ names }) => names.map((name) => ({ probe: 'package', name })),
  progress: ({ names }, reading) => {
    const facts = names.map((name) => reading.read(packageKey(name)));
    if (facts.some(({ state }) => state !== 'known')) return 'unknown';
    return facts.every((fact) => fact.state === 'known' && fact.value !== undefined) ? 'done' : 'absent';
  },
  script: ({ names, keepOff, from, manager }) => {
    const shell = managers[manager];
    const dropArchive = from === undefined ? ':' : command('rm', '-f', `${BLOB_DIR}/${from.sha256}`);
    return {
      // Debian starts a service when it installs it, so unwanted units are masked before.
      // A killed run then leaves nothing to clean up.
      shell: [
        ...keepOff.map((each) => maskUnlessInstalled(shell, each)),
        'set --',
        ...names.map((name) => collectIfMissing(shell, name)),
        `[ "$#" != 0 ] || { ${dropArchive}; exit 0; }`,
        ...guardSshd([reportChanges(shell), ...shell.install(from)]),
      ].join('\n'),
    };
  },
  blobs: ({ from }) => (from === undefined ? [] : [from]),
  predict: ({ names }, view) =>
    withHost(view, ({ packages: now }) => ({
      packages: { ...now, ...Object.fromEntries(names.map((name) => [name, "the distribution's"])) },
    })),
};

/**
 * Shell that names each package which is installed now and has changed when the shell ends, also after a failure.
 * rpm keeps several versions of a kernel, so only a version that is gone counts as a change.
 */
function reportChanges({ listInstalled }: PackageManagerShell): string {
  return `kw_packages() { ${listInstalled} | LC_ALL=C sort; }
kw_package_changes() {
  kw_packages > "$KW_IN/packages-after"
  [ -s "$KW_IN/packages-after" ] || return 0
  grep -vxFf "$KW_IN/packages-after" "$KW_IN/packages-before" | while read -r name was; do
    change="removed package $name $was"
    while read -r other now; do
      [ "$other" != "$name" ] || change="changed package $name from $was to $now"
    done < "$KW_IN/packages-after"
    printf '${OWN_WARNING}the installation %s\\n' "$change"
  done
}
kw_packages > "$KW_IN/packages-before"
trap kw_package_changes EXIT`;
}
