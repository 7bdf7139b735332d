import { buildRouteMap } from '@stricli/core';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { carryOutFlags, type CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import type { CliContext } from '../../../cli/context.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { fileAliases } from '../../../cli/flags/flags.ts';

const defrag = buildCommand<CarryOutFlags, []>({
  loader: async () => (await import('./etcd.ts')).defragEtcd,
  parameters: { flags: carryOutFlags, aliases: { ...fileAliases, y: 'yes' } },
  docs: describeCommand({
    brief: "give back free space in etcd's database, and end the alarm NOSPACE",
    text: [
      'Defragments the database of one etcd member after another, the leader last. ' +
        'A member does not answer meanwhile, for about 5 seconds per GB, so the others must have a quorum. ' +
        'Members that would gain little are left out.',
      'If etcd has reached its quota and accepts no changes, ' +
        'the command also removes old revisions first, and disarms the alarm at the end.',
    ].join('\n'),
    examples: ['kubewright etcd defrag --dry-run', 'kubewright etcd defrag'],
  }),
});

export const etcdCommands = buildRouteMap<string, CliContext>({
  routes: { defrag },
  docs: describeCommand({
    brief: "maintain the cluster's etcd",
    text: "Maintains the cluster's etcd. kubewright status shows the size of its databases, and alarms.",
    examples: ['kubewright etcd defrag'],
  }),
});
