import { packageKey } from '../../facts/keys.ts';
import { command } from '../../shell/quote.ts';
import { packageManagers as managers } from '../packages/package-managers.ts';
import type { PackageManagerShell } from '../packages/package-manager.ts';
import type { BlobRef, Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/** Packages of the host's distribution. Only missing ones are installed. */
export interface PackagesAction {
  readonly kind: 'packages';
  readonly manager: 'apt' | 'dnf';
  readonly names: readonly string[];
  /**
   * Units of these packages that must never run. They are masked before the installation. If a package is already installed, its unit belongs to somebody else
   * and stays as it is.
   */
  readonly keepOff: readonly { readonly package: string; readonly unit: string }[];
  /** An archive of the packages, as an apt repository of one folder. Without it, they come from the machine's own mirror. */
  readonly from?: BlobRef;
}

function maskUnlessInstalled({ isInstalled }: PackageManagerShell, { package: name, unit }: PackagesAction['keepOff'][number]): string {
  return `${isInstalled(name)} || { ${command('kw_ledger', `/etc/systemd/system/${unit}`, 'masked')}; ${command('systemctl', 'mask', '-q', unit)}; }`;
}

export const packagesKind: Kind<PackagesAction> = {
  words: ({ names, from }) => `install packages ${names.join(' ')}${from === undefined ? '' : ' from the bundle'}`,
  details: ({ names, manager }) => ({ command: managers[manager].installCommand(names) }),
  disrupts: () => ['runtime'],
  probes: ({ names }) => names.map((name) => ({ probe: 'package', name })),
  progress: ({ names }, reading) => {
    const facts = names.map((name) => reading.read(packageKey(name)));
    if (facts.some(({ state }) => state !== 'known')) return 'unknown';
    return facts.every((fact) => fact.state === 'known' && fact.value !== undefined) ? 'done' : 'absent';
  },
  script: ({ names, keepOff, from, manager }) => {
    const shell = managers[manager];
    return {
      // Debian starts a service when it installs it, so unwanted units are masked before. A killed run then leaves nothing to clean up.
      shell: [
        ...keepOff.map((each) => maskUnlessInstalled(shell, each)),
        ...names.map((name) => `${shell.isInstalled(name)} || ${command('kw_ledger', name, 'package')}`),
        ...shell.install(names, from),
      ].join('\n'),
      inputs: [],
    };
  },
  blobs: ({ from }) => (from === undefined ? [] : [from]),
  predict: ({ names }, view) => withHost(view, ({ packages: now }) => ({ packages: { ...now, ...Object.fromEntries(names.map((name) => [name, "the distribution's"])) } })),
};
