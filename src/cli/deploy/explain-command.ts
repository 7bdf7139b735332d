import { proposeNodeNames } from '../completion/proposals.ts';
import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { ExplainFlags } from './explain.ts';

export const explainCommand = buildCommand<ExplainFlags, [key?: string]>({
  loader: async () => (await import('./explain.ts')).explain,
  parameters: {
    flags: {
      node: {
        kind: 'parsed',
        parse: String,
        proposeCompletions: proposeNodeNames,
        optional: true,
        placeholder: 'NAME',
        brief: 'show the value for this node',
      },
      ...fileFlag,
      ...commonFlags,
    },
    aliases: fileAliases,
    positional: {
      kind: 'tuple',
      parameters: [
        {
          parse: String,
          optional: true,
          placeholder: 'KEY',
          brief: 'key of the cluster file, with or without spec. at its start',
        },
      ],
    },
  },
  docs: describeCommand({
    brief: 'describe a key of the cluster file, and show its value',
    text: [
      'Describes a key of the cluster file. ' +
        'It shows the effective value, and whether that comes from the node, its pool, the cluster or a default.',
      'It reads only the file, and connects to no node. ' +
        'Without a file, it shows the default. Without a key, it lists the sections.',
    ].join('\n'),
    examples: [
      'kubewright explain',
      'kubewright explain kubeProxy.mode',
      'kubewright explain kubelet.config.maxPods --node w-1',
      'kubewright explain controlPlane.apiServer.extraArgs --node cp-1 -o json',
    ],
  }),
});
