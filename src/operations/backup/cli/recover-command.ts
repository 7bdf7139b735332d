import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { commonFlags, deadFlag, fileAliases, fileFlag, statsFlag, takeOverFlag } from '../../../cli/flags/flags.ts';
import type { RecoverFlags } from './recover.ts';
import { sudoFlags } from '../../../cli/flags/sudo-flags.ts';
import { allowFlag } from '../../../cli/flags/consent-flags.ts';
import { recoverAllows } from '../allow.ts';

export const recoverCommand = buildCommand<RecoverFlags, []>({
  loader: async () => (await import('./recover.ts')).recover,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      ...commonFlags,
      dead: { ...deadFlag.dead, brief: 'this control plane will never come back with its data' },
      dryRun: { kind: 'boolean', optional: true, withNegated: false, brief: 'only show the members and the plan' },
      ...allowFlag(recoverAllows),
      ...takeOverFlag,
      ...statsFlag,
      yes: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'do not ask; also needs --allow recover=CLUSTER',
      },
    },
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'bring the API back after most control planes were lost',
    text: [
      'Finds out which members of etcd are alive and how recent their data is. ' +
        'If it is enough to start a machine, it reports that and changes nothing.',
      'Otherwise etcd continues with one member: the reachable one with the most recent data. Clients reach ' +
        'only its control plane, and the others stop. The old data of all of them is kept on their machines.',
      'Writes that only lost members had are gone. Name each control plane that will never come back with --dead. ' +
        'Afterwards, kubewright apply joins new control planes.',
    ].join('\n'),
    examples: [
      'kubewright recover',
      'kubewright recover --dead cp-2 --dead cp-3',
      'kubewright recover --dead cp-2 --dead cp-3 --yes --allow recover=prod',
    ],
  }),
});
