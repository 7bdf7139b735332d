import { leftoversWithoutData, type LeftoversWithoutData } from '../../facts/preflight/leftovers-without-data.ts';
import type { View } from '../../facts/snapshot.ts';
import { known, type FactKey } from '../../plan/fact.ts';
import { command, quote } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/** Removes leftovers of an earlier cluster that hold no data and would stop the new one. */
export interface LeftoversClearedAction extends LeftoversWithoutData {
  readonly kind: 'leftovers-cleared';
}

/**
 * Leftovers that can be removed from a machine that is not a member. Empty if preflight did not look at the machine.
 */
export const leftoversKey: FactKey<View, LeftoversWithoutData> = {
  key: 'leftovers without data',
  pick: ({ host }) => {
    if (host.state !== 'known') return host;
    return known(
      host.value.preflight === undefined ? { links: [], directories: [] } : leftoversWithoutData(host.value.preflight),
    );
  },
  show: ({ links, directories }) => [...links, ...directories].join(' ') || 'none',
};

export const leftoversClearedKind: Kind<LeftoversClearedAction> = {
  words: ({ links, directories }) => {
    const what = [
      ...(links.length === 0 ? [] : [`interfaces ${links.join(', ')}`]),
      ...(directories.length === 0 ? [] : [`empty directories ${directories.join(', ')}`]),
    ];
    return `remove leftovers of an earlier installation: ${what.join('; ')}`;
  },
  effects: 'none',
  details: ({ links, directories }) => ({
    command: [
      ...links.map((link) => command('ip', 'link', 'delete', link)),
      ...directories.map((path) => command('find', path, '-depth', '-type', 'd', '-delete')),
    ].join('\n'),
  }),
  probes: () => [{ probe: 'preflight' }],
  progress: ({ links, directories }, reading) => {
    const fact = reading.read(leftoversKey);
    if (fact.state !== 'known') return 'unknown';
    const { value } = fact;
    return [
      ...links.filter((link) => value.links.includes(link)),
      ...directories.filter((path) => value.directories.includes(path)),
    ].length === 0
      ? 'done'
      : 'absent';
  },
  script: ({ links, directories }) => ({
    shell: [
      // Runs before the ledger records the existing interfaces.
      // The new cluster creates these again, and a reset removes only interfaces that are not in the ledger.
      ...links.map((link) => `[ ! -e ${quote(`/sys/class/net/${link}`)} ] || ${command('ip', 'link', 'delete', link)}`),
      // The ledger records the mode and owner of these empty directories, and a reset creates them again.
      ...(directories.length === 0 ? [] : ['kw_ground']),
      ...directories.map(
        (path) => `[ ! -d ${quote(path)} ] || ${command('find', path, '-depth', '-type', 'd', '-delete')}`,
      ),
    ].join('\n'),
  }),
  predict: ({ links, directories }, view) =>
    withHost(view, ({ preflight }) => {
      if (preflight === undefined) return {};
      const emptyDirectories = preflight.leftovers.emptyDirectories.filter((path) => !directories.includes(path));
      return {
        preflight: {
          ...preflight,
          links: preflight.links.filter(({ name }) => !links.includes(name)),
          leftovers: { ...preflight.leftovers, emptyDirectories },
        },
      };
    }),
};
