import { fileFlag } from '../flags/flags.ts';
import { parsePort } from '../flags/parse-port.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { TunnelFlags } from './tunnel.ts';

export const tunnelCommand = buildCommand<TunnelFlags, string[]>({
  loader: async () => (await import('./tunnel.ts')).tunnel,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      port: {
        kind: 'parsed',
        parse: parsePort,
        optional: true,
        placeholder: 'PORT',
        brief: 'port on 127.0.0.1; by default it follows from the name of the cluster',
      },
    },
    positional: {
      kind: 'array',
      parameter: { parse: String, placeholder: 'COMMAND', brief: 'after --, a command to run' },
    },
    aliases: { f: 'file' },
  },
  docs: describeCommand({
    brief: 'reach the API through SSH',
    text: [
      'Forwards a port on 127.0.0.1 to the API, through any control plane that answers, until Ctrl-C. ' +
        'kubewright kubeconfig --tunnel writes a kubeconfig for it.',
      "A command gets its own tunnel, and the administrator's login in KUBECONFIG. " +
        'The exit code is that of the command.',
    ].join('\n'),
    usage: ['[--file FILE] [--port PORT]', '[--file FILE] -- COMMAND...'],
    examples: ['kubewright tunnel', 'kubewright tunnel -- kubectl get nodes'],
  }),
});
