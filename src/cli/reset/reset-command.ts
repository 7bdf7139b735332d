import { resetAllows } from '../../app/consents/allow.ts';
import { proposeNodeNames } from '../completion/proposals.ts';
import { allowFlag } from '../flags/consent-flags.ts';
import { commonFlags, fileAliases, fileFlag, statsFlag, endRunFlag } from '../flags/flags.ts';
import { sudoFlags } from '../flags/login-flags.ts';
import { parseNamed } from '../flags/parse-placed.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { ResetFlags } from './reset.ts';

export const resetCommand = buildCommand<ResetFlags, []>({
  loader: async () => (await import('./reset.ts')).reset,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      ...commonFlags,
      node: {
        kind: 'parsed',
        parse: parseNamed,
        proposeCompletions: proposeNodeNames,
        optional: true,
        variadic: ',',
        placeholder: 'NAME[=ADDRESS]',
        brief:
          'reset only this machine, which is no longer a node of the running cluster; add the address if the file does not have it',
      },
      dryRun: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'only show what would be removed and restored',
      },
      ...allowFlag(resetAllows),
      ...endRunFlag,
      ...statsFlag,
      yes: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'do not ask; also needs --allow reset=CLUSTER',
      },
    },
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'remove the cluster and restore its machines',
    text: [
      'Removes the cluster, and restores each machine to the state that its ledger has recorded. It first shows what it deletes and what stays, and asks.',
      'All objects and keys of the cluster are lost. Data in hostPath and local volumes stays on the machines, such as that of local-path in /opt/local-path-provisioner. You can use the machines again at once.',
      'Directories that were empty before the cluster, such as /var/lib/containerd, are emptied completely. kubewright does not reset machines without a ledger, and lists containers of other software. If something fails, run it again.',
    ].join('\n'),
    examples: [
      'kubewright reset --dry-run',
      'kubewright reset -f prod.yaml',
      'kubewright reset -f prod.yaml --yes --allow reset=prod',
      'kubewright reset --yes --allow reset=prod --allow unreachable=w-3',
      'kubewright reset --node w-3=10.0.0.23',
    ],
  }),
});
