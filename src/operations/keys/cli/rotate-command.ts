import { buildRouteMap } from '@stricli/core';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { carryOutFlags, type CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import type { CliContext } from '../../../cli/context.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { fileAliases } from '../../../cli/flags/flags.ts';

const encryptionKey = buildCommand<CarryOutFlags, []>({
  loader: async () => (await import('./rotate.ts')).rotateEncryptionKey,
  parameters: {
    flags: carryOutFlags,
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'replace the key with which API servers encrypt Secrets in etcd',
    text: [
      'Adds a new key on every control plane, encrypts all Secrets with it, and removes the old key. ' +
        'The API servers keep running, and Secrets stay readable. ' +
        'It takes about three minutes, because API servers look for new keys once a minute.',
      'All control planes must be reachable. If the command is interrupted, run it again: it finishes the replacement.',
      'Older backups of etcd need the old key. ' +
        'Keep a copy of /etc/kubewright/api-server/encryption.json with each backup.',
    ].join('\n'),
    examples: [
      'kubewright rotate encryption-key --dry-run',
      'kubewright rotate encryption-key',
      'kubewright rotate encryption-key -f prod.yaml --yes',
    ],
  }),
});

export const rotateCommands = buildRouteMap<string, CliContext>({
  routes: { 'encryption-key': encryptionKey },
  docs: describeCommand({
    brief: 'replace keys of a running cluster',
    text: 'Replaces keys of a running cluster, without an interruption.',
    examples: ['kubewright rotate encryption-key'],
  }),
});
