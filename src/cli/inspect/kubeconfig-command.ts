import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import { fileFlag } from '../flags/flags.ts';
import type { KubeconfigFlags } from './kubeconfig.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';

export const kubeconfigCommand = buildCommand<KubeconfigFlags, []>({
  loader: async () => (await import('./kubeconfig.ts')).kubeconfig,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      out: { kind: 'parsed', parse: String, optional: true, placeholder: 'FILE', brief: 'output file, readable only for you; by default standard output' },
      merge: {
        kind: 'parsed',
        parse: String,
        optional: true,
        inferEmpty: true,
        placeholder: 'FILE',
        brief: 'add it to this kubeconfig; by default the first in $KUBECONFIG, or ~/.kube/config',
      },
      context: { kind: 'parsed', parse: String, optional: true, placeholder: 'NAME', brief: 'with --merge: name of the entry; by default the name of the cluster' },
    },
    aliases: { f: 'file' },
  },
  docs: describeCommand({
    brief: 'print a kubeconfig for administrators',
    text: [
      'Prints a kubeconfig with the address of a healthy control plane. It gives full access to the cluster.',
      '--merge adds it to an existing kubeconfig, or updates the entry of an earlier merge. Other entries and the current context stay. A copy of the old file is next to it.',
    ].join('\n'),
    usage: ['[--file FILE] [--out FILE]', '[--file FILE] --merge [FILE] [--context NAME]'],
    examples: [
      'kubewright kubeconfig --out kubeconfig',
      'kubectl --kubeconfig kubeconfig get nodes',
      'kubewright kubeconfig --merge',
      'kubewright kubeconfig --merge --context prod',
    ],
  }),
});
