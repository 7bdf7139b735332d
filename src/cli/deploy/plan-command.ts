import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import { commonFlags, deadFlag, fileAliases, fileFlag, sourceFlag, untilFlag } from '../flags/flags.ts';
import type { PlanFlags } from './plan.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';
import { hostKeysFlag } from '../flags/host-keys-flag.ts';

export const planCommand = buildCommand<PlanFlags, []>({
  loader: async () => (await import('./plan.ts')).plan,
  parameters: {
    flags: {
      ...fileFlag,
      ...sourceFlag,
      ...sudoFlags,
      ...hostKeysFlag,
      ...deadFlag,
      ...untilFlag,
      ...commonFlags,
      output: { ...commonFlags.output, values: [...commonFlags.output.values, 'markdown', 'html'] },
      exitCode: { kind: 'boolean', optional: true, withNegated: false, brief: 'exit with 7 if there are changes' },
      details: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'show every step with its reason, file diffs and commands',
      },
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'show what apply would do',
    text: [
      'Looks at every machine and shows what apply would do: what happens to which nodes, ' +
        'what restarts, and which --allow flags apply needs. It does not change the nodes.',
      '--details shows every step in order, with reasons, file diffs and commands. The JSON always contains them.',
      '-o markdown prints a comment for a pull request: the summary, and the details in a folded block. ' +
        '-o html prints one page that needs no other file.',
      'If programs or images are missing in the cache, plan downloads or builds them after a first look at ' +
        'the machines. A build takes about 15 minutes on 2 cores. kubewright artifacts ensure does this earlier.',
    ].join('\n'),
    examples: [
      'kubewright plan',
      'kubewright plan --details | less',
      'kubewright plan -f prod.yaml --exit-code',
      'kubewright plan -o json | jq -r .digest',
      'kubewright plan -o markdown > comment.md',
      'kubewright plan -o html > plan.html',
    ],
  }),
});
