import { buildCommand } from '../help/build-command.ts';
import { AppError } from '../../errors/app-error.ts';
import { describeCommand } from '../help/describe.ts';
import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import type { StatusFlags } from './status.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';

export const statusCommand = buildCommand<StatusFlags, []>({
  loader: async () => (await import('./status.ts')).status,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      watch: { kind: 'boolean', optional: true, withNegated: false, brief: 'repeat until Ctrl-C' },
      interval: {
        kind: 'parsed',
        parse: parseSeconds,
        optional: true,
        placeholder: 'SECONDS',
        brief: 'with --watch: seconds between two updates [default = 5]',
      },
      ...commonFlags,
    },
    aliases: { ...fileAliases, w: 'watch' },
  },
  docs: describeCommand({
    brief: 'show the current state of the cluster',
    text: [
      'Shows nodes with their versions and stopped services, etcd members with their leader, ' +
        'days until certificates expire, the endpoint, the last run, and who holds a lock.',
      'It answers within ten seconds, also while nodes are down. ' +
        'If it could not see something, it reports that and exits with 4.',
      'It does not check whether anything is wrong. kubewright verify does. ' +
        'With --watch and -o json, each line is one JSON value.',
    ].join('\n'),
    examples: [
      'kubewright status',
      'kubewright status --watch --interval 10',
      "kubewright status -o json | jq '.etcd[] | select(.leader).name'",
    ],
  }),
});

function parseSeconds(input: string): number {
  if (/^[1-9]\d{0,3}$/.test(input)) return Number(input);
  throw new AppError('usage', 'write a whole number of seconds, at least 1');
}
