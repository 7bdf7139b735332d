import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';
import type { VersionsFlags } from './versions.ts';

export const versionsCommand = buildCommand<VersionsFlags, []>({
  loader: async () => (await import('./versions.ts')).versions,
  parameters: {
    flags: {
      ...fileFlag,
      source: {
        kind: 'enum',
        values: ['go', 'upstream'],
        optional: true,
        brief: 'ask only the Go module proxy, or only upstream; by default both',
      },
      ...sudoFlags,
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'list the releases of Kubernetes, and what the cluster runs',
    text: [
      'Lists the releases of Kubernetes that you can write into a cluster file. ' +
        'It marks the newest ones, those in the cache, and those that are not supported.',
      'If there is a cluster file, it also shows which nodes run which release. ' +
        'If it could not see a node, it reports that and exits with 4.',
      'If no source answers, it lists what this workstation knows.',
    ].join('\n'),
    examples: [
      'kubewright versions',
      "kubewright versions -o json | jq -r '[.releases[] | select(.supported)][0].version'",
    ],
  }),
});
