import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { DiagnoseFlags } from './diagnose.ts';

export const diagnoseCommand = buildCommand<DiagnoseFlags, []>({
  loader: async () => (await import('./diagnose.ts')).diagnose,
  parameters: {
    flags: {
      ...fileFlag,
      out: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'new file for the archive [default = diagnose-CLUSTER-TIME.tar.gz]',
      },
      node: {
        kind: 'parsed',
        parse: String,
        optional: true,
        variadic: ',',
        placeholder: 'NODE',
        brief: 'read the logs of these workers, instead of up to 20 that kubewright chooses',
      },
      ...sudoFlags,
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'write one archive for a bug report',
    text: [
      'Collects the status, the findings, the cluster file, the last journal, and logs and manifests of the nodes. ' +
        'It changes nothing, and works while the API is down.',
      'It reads no keys and no kubeconfigs, and removes passwords and tokens from the rest. ' +
        'Names and addresses stay. Parts that it cannot collect are listed, and it still exits with 0.',
    ].join('\n'),
    examples: ['kubewright diagnose', 'kubewright diagnose --node w-7 --out report.tar.gz'],
  }),
});
