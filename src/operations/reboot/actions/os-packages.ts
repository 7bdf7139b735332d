import type { PackageManager, PackageUpdate } from '../../../facts/machine/os-updates.ts';
import { REBOOT_WANTED, needsReboot } from '../../../facts/machine/reboot-state.ts';
import { command } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { guardSshd } from '../../../actions/packages/guard-sshd.ts';
import { packageManagers } from '../../../actions/packages/package-managers.ts';

interface Updates {
  readonly manager: PackageManager;
  readonly packages: readonly PackageUpdate[];
}

/**
 * These versions are in the cache of the package manager.
 * A mirror that fails, or that has moved on, then stops the run before a node is drained.
 */
export interface UpdatesDownloadedAction extends Updates {
  readonly kind: 'updates-downloaded';
}

/**
 * Exactly these versions are installed. The ledger does not record them, because `reset` never takes an update back.
 */
export interface UpdatesInstalledAction extends Updates {
  readonly kind: 'updates-installed';
}

const MOST_SECONDS = 3600;
const SHOWN = 4;

function listed(packages: readonly PackageUpdate[]): string {
  const first = packages
    .slice(0, SHOWN)
    .map(({ name, from, to }) => (from === undefined ? `${name} ${to} (new)` : `${name} ${from} to ${to}`));
  return `${first.join(', ')}${packages.length > SHOWN ? `, and ${packages.length - SHOWN} more` : ''}`;
}

export const updatesDownloadedKind: MeansKind<UpdatesDownloadedAction> = {
  words: ({ packages }) => `download ${count(packages.length, 'package')}`,
  effects: 'none',
  details: () => ({}),
  lasts: () => ({ mostSeconds: MOST_SECONDS }),
  script: ({ manager, packages }) => ({ shell: packageManagers[manager].download(packages).join('\n') }),
};

export const updatesInstalledKind: MeansKind<UpdatesInstalledAction> = {
  words: ({ packages }) => `install ${listed(packages)}`,
  effects: { disrupts: () => ['runtime'] },
  details: ({ manager, packages }) => ({ command: packageManagers[manager].updateCommand(packages) }),
  lasts: () => ({ mostSeconds: MOST_SECONDS }),
  script: ({ manager, packages }) => {
    const core = packages.map(({ name }) => name).filter(needsReboot);
    // First, because the next run finds no update once they are installed.
    const note = core.length === 0 ? [] : [`${command('printf', '%s\\n', ...core)} >> ${REBOOT_WANTED}`];
    return { shell: [...note, ...guardSshd(packageManagers[manager].update(packages))].join('\n') };
  },
};
