import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import type { VerifyFlags } from './verify.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';

export const verifyCommand = buildCommand<VerifyFlags, []>({
  loader: async () => (await import('./verify.ts')).verify,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      failOn: {
        kind: 'enum',
        values: ['error', 'warning', 'notice'],
        default: 'error',
        brief: 'exit with 7 for findings of this severity or higher',
      },
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'check the running cluster against the cluster file',
    text: [
      'Checks every node, the API, etcd and the certificates, ' +
        'and from pods on every node also DNS, services and the network.',
      'The pods are in the namespace kubewright-verify, which it deletes at the end. ' +
        'It exits with 4 if something could not be checked.',
    ].join('\n'),
    examples: [
      'kubewright verify',
      'kubewright verify --fail-on warning',
      "kubewright verify -o json | jq '.findings[].code'",
    ],
  }),
});
