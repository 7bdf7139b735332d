import { allowFlag } from '../../../cli/flags/consent-flags.ts';
import { deadFlag, fileAliases, sourceFlag } from '../../../cli/flags/flags.ts';
import { bootTimeoutFlag, hostKeysFlag } from '../../../cli/flags/login-flags.ts';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { recoverAllows, restoreAllows } from '../allow.ts';
import type { RecoverFlags } from './recover.ts';
import type { RestoreFlags } from './restore.ts';
import { carryOutFlags, unverifiedFlags } from '../../../cli/flags/carry-out-flags.ts';

export const restoreCommand = buildCommand<RestoreFlags, [string]>({
  loader: async () => (await import('./restore.ts')).restore,
  parameters: {
    flags: {
      ...carryOutFlags,
      identity: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'KEYFILE',
        brief: 'file with the secret key of a recipient, as age-keygen writes it',
      },
      ...sourceFlag,
      ...hostKeysFlag,
      ...bootTimeoutFlag,
      ...allowFlag(restoreAllows),
      dead: {
        ...deadFlag.dead,
        brief: 'this control plane of the old cluster, which is no longer in the file, will not come back',
      },
      yes: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'do not ask; also needs --allow restore=CLUSTER',
      },
    },
    aliases: { ...fileAliases, y: 'yes' },
    positional: {
      kind: 'tuple',
      parameters: [
        {
          parse: String,
          placeholder: 'BACKUP',
          brief:
            'file that kubewright backup has written, its address s3://BUCKET/FILE, or the NODE:NAME of a snapshot in kubewright backup list',
        },
      ],
    },
  },
  docs: describeCommand({
    brief: 'restore the cluster from a backup',
    text: [
      'Creates the cluster of the cluster file with the objects and keys of a backup. The machines may be new ones with other names and addresses, or those of the old cluster.',
      'It checks the whole backup before it connects to any machine. Then it shows the plan and asks. If something fails, run it again.',
      'If the old cluster still runs on the machines, or parts of it, --allow replace=CLUSTER stops it first. Its data stays on the machines.',
      'Nodes, their pods, leases and events are not restored. Controllers create their pods again. Data in volumes is not part of a backup.',
      'The file must have the Kubernetes version of the backup. You can upgrade afterwards.',
    ].join('\n'),
    examples: [
      'kubewright restore backups/demo-2026-01-31T120000Z.tar.age --identity backup.key --dry-run',
      'kubewright restore backups/demo-2026-01-31T120000Z.tar.age --identity backup.key -f new-machines.yaml',
      'kubewright restore backups/demo-2026-01-31T120000Z.tar.age --identity backup.key --allow replace=demo',
      'kubewright restore backups/demo-2026-01-31T120000Z.tar.age --identity backup.key --yes --allow restore=demo',
      'kubewright restore cp-3:before-1.37.2-etcd-3.6.8 --allow replace=demo',
    ],
  }),
});

export const recoverCommand = buildCommand<RecoverFlags, []>({
  loader: async () => (await import('./recover.ts')).recover,
  parameters: {
    flags: {
      ...unverifiedFlags,
      dead: { ...deadFlag.dead, brief: 'this control plane will never come back with its data' },
      dryRun: { kind: 'boolean', optional: true, withNegated: false, brief: 'only show the members and the plan' },
      ...allowFlag(recoverAllows),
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
    brief: 'bring the API back after etcd has lost its quorum',
    text: [
      'Brings the API back after most control planes were lost, and etcd has no quorum.',
      'It finds out which etcd members are alive and how recent their data is. If it is enough to start a machine, it reports that and changes nothing.',
      'Otherwise etcd continues with one member: the reachable one with the most recent data. Clients reach only its control plane, and the others stop. The old data of all of them is kept on their machines.',
      'Writes that only lost members had are gone. Name each control plane that will never come back with --dead. Afterwards, kubewright apply joins new control planes.',
    ].join('\n'),
    examples: [
      'kubewright recover',
      'kubewright recover --dead cp-2 --dead cp-3',
      'kubewright recover --dead cp-2 --dead cp-3 --yes --allow recover=prod',
    ],
  }),
});
