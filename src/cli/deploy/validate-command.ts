import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { ValidateFlags } from './validate.ts';

export const validateCommand = buildCommand<ValidateFlags, []>({
  loader: async () => (await import('./validate.ts')).validate,
  parameters: {
    flags: {
      ...fileFlag,
      noSecrets: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'do not look for secrets and files for ssh',
      },
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'check the cluster file and the local files that it names',
    text: [
      'Checks the cluster file, its lock, files of the control plane, manifests, local charts, values and secrets.',
      'It connects to no node and downloads nothing. ' +
        'It exits with 3 if it finds an error, and lists what it could not check.',
    ].join('\n'),
    examples: ['kubewright validate', 'kubewright validate -f prod.yaml --no-secrets'],
  }),
});
