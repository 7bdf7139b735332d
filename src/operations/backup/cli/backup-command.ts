import { buildRouteMap } from '@stricli/core';
import type { CliContext } from '../../../cli/context.ts';
import { carryOutFlags, type CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { parseFolder } from '../../../cli/flags/flag-words.ts';
import {
  commonAliases,
  commonFlags,
  fileAliases,
  fileFlag,
  type CommonFlags,
  type FileFlag,
} from '../../../cli/flags/flags.ts';
import { sudoFlags, type SudoFlags } from '../../../cli/flags/login-flags.ts';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import type { BackupFlags, VerifyBackupFlags } from './backup.ts';

const create = buildCommand<BackupFlags, []>({
  loader: async () => (await import('./backup.ts')).backup,
  parameters: {
    flags: {
      out: {
        kind: 'parsed',
        parse: parseFolder,
        placeholder: 'DIR',
        brief: 'folder for the backup, or s3://BUCKET/FOLDER',
      },
      // Not checked here, because an error of the command line would show the value,
      // which may be a secret key by mistake.
      recipient: {
        kind: 'parsed',
        parse: String,
        optional: true,
        variadic: true,
        placeholder: 'KEY',
        brief: 'age public key (age1...) whose secret key can decrypt the backup; can be repeated',
      },
      recipientsFile: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'file with such keys, one per line',
      },
      ...fileFlag,
      ...sudoFlags,
      ...commonFlags,
    },
    aliases: { o: 'out', f: 'file' },
  },
  docs: describeCommand({
    brief: 'write an encrypted backup of the cluster',
    text: [
      'Writes one encrypted file with an etcd snapshot, the keys of the cluster, the cluster file and its lock file. It changes nothing on the nodes, and needs no API server.',
      'For S3, the credentials and the address come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL.',
      'Only the secret key of a recipient can decrypt it. age-keygen -o backup.key makes a key pair and prints the recipient. Keep the secret key separate from the backups.',
    ].join('\n'),
    usage: ['--out DIR --recipient age1... [--file FILE]', '--out DIR --recipients-file FILE [--file FILE]'],
    examples: [
      'kubewright backup -o backups --recipients-file backup.pub',
      'kubewright backup -o s3://backups/prod --recipients-file backup.pub',
      'kubewright backup verify backups/demo-2026-01-31T120000Z.tar.age --identity backup.key',
    ],
  }),
});

const verify = buildCommand<VerifyBackupFlags, [string]>({
  loader: async () => (await import('./backup.ts')).verifyBackupFile,
  parameters: {
    flags: {
      identity: {
        kind: 'parsed',
        parse: String,
        placeholder: 'KEYFILE',
        brief: 'file with the secret key of a recipient, as age-keygen writes it',
      },
      source: {
        kind: 'enum',
        values: ['go', 'upstream'],
        optional: true,
        brief: 'build or download etcd if the cache lacks it',
      },
      ...commonFlags,
    },
    aliases: commonAliases,
    positional: {
      kind: 'tuple',
      parameters: [{ parse: String, placeholder: 'BACKUP', brief: 'backup to check: a file, or s3://BUCKET/FILE' }],
    },
  },
  docs: describeCommand({
    brief: 'check that a backup can be restored',
    text: [
      'Decrypts a backup and compares every file with its digest. Then it restores the snapshot into a new etcd on this workstation, and compares the keys with those that the cluster had.',
      'It needs no cluster. It downloads etcd if this workstation uses source upstream. It exits with 4 if something could not be checked, for example without etcd. Damaged, incomplete and foreign files end with exit code 5.',
    ].join('\n'),
    examples: ['kubewright backup verify backups/demo-2026-01-31T120000Z.tar.age --identity backup.key'],
  }),
});

const list = buildCommand<CommonFlags & FileFlag & SudoFlags, []>({
  loader: async () => (await import('./backup.ts')).list,
  parameters: { flags: { ...fileFlag, ...sudoFlags, ...commonFlags }, aliases: fileAliases },
  docs: describeCommand({
    brief: 'list the etcd snapshots on the control planes',
    text: 'Lists the snapshots on the control planes, the oldest first: scheduled ones, and those from before upgrades, removals and restores. kubewright restore accepts these names.',
    examples: ['kubewright backup list'],
  }),
});

export const backupCommands = buildRouteMap<string, CliContext>({
  routes: { create, list, verify },
  defaultCommand: 'create',
  docs: describeCommand({
    brief: 'write and check encrypted backups of the cluster',
    text: 'Writes an encrypted backup of the cluster, and checks backups. kubewright backup is short for kubewright backup create.',
    examples: [
      'kubewright backup -o backups --recipients-file backup.pub',
      'kubewright backup verify BACKUP --identity backup.key',
    ],
  }),
});

const defrag = buildCommand<CarryOutFlags, []>({
  loader: async () => (await import('./etcd.ts')).defragEtcd,
  parameters: { flags: carryOutFlags, aliases: { ...fileAliases, y: 'yes' } },
  docs: describeCommand({
    brief: 'defragment the etcd database, and disarm the NOSPACE alarm',
    text: [
      'Defragments the database of one etcd member after another, the leader last. A member does not answer meanwhile, for about 5 seconds per GB, so the others must have a quorum. Members that would gain little are left out.',
      'If etcd has reached its quota and accepts no changes, the command also compacts old revisions first, and disarms the alarm at the end.',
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
