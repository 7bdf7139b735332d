import { applyAllows, planAllows } from '../../app/consents/allow.ts';
import { allowFlag, yesAliases } from '../flags/consent-flags.ts';
import { commonFlags, deadFlag, fileAliases, fileFlag, sourceFlag, untilFlag } from '../flags/flags.ts';
import { bootTimeoutFlag, hostKeysFlag, sudoFlags } from '../flags/login-flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { ApplyFlags } from './apply.ts';
import type { PlanFlags } from './plan.ts';
import { carryOutFlags } from '../flags/carry-out-flags.ts';

export const applyCommand = buildCommand<ApplyFlags, []>({
  loader: async () => (await import('./apply.ts')).apply,
  parameters: {
    flags: {
      ...carryOutFlags,
      ...sourceFlag,
      ...hostKeysFlag,
      ...bootTimeoutFlag,
      check: { kind: 'boolean', optional: true, withNegated: false, brief: 'only run the preflight checks' },
      ...allowFlag(applyAllows),
      plan: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'run only the steps of this reviewed plan; plan -o json writes it',
      },
      ...deadFlag,
      ...untilFlag,
    },
    aliases: yesAliases,
  },
  docs: describeCommand({
    brief: 'create the cluster, or change it to match the cluster file',
    text: [
      'Creates the cluster, or changes, upgrades and repairs it to match the cluster file. It shows the plan and asks before it changes a node.',
      'Preflight errors stop the run before any change. To continue despite a warning, pass --allow.',
      'If something fails, run it again. It inspects the nodes and continues from there.',
      'A run that changed something ends with the checks of verify, which start a pod on each node. Their result decides the exit code. --no-verify skips them.',
      'The first run writes the digests of all binaries and images into cluster.lock, next to the cluster file. Later runs use the same ones. See kubewright artifacts lock --help.',
      'A user other than root (ssh.user in the cluster file) becomes root with sudo. kubewright tries a password on one node first, and once on each.',
      'Ctrl-C starts no new step and waits for running ones. A second Ctrl-C exits at once, and running steps finish on their nodes.',
    ].join('\n'),
    examples: [
      'kubewright apply',
      'kubewright apply --check',
      'kubewright apply -f prod.yaml --yes',
      'kubewright apply --yes --plan plan.json',
      'kubewright apply --allow remove=w-3',
    ],
  }),
});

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
      ...allowFlag(planAllows),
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
      'Inspects every node and shows what apply would do: what happens to which nodes, what restarts, and which --allow flags apply needs. It does not change the nodes.',
      '--details shows every step in order, with reasons, file diffs and commands. The JSON always contains them.',
      '-o markdown prints a comment for a pull request: the summary, and the details in a folded block. -o html prints a self-contained web page.',
      'If binaries or images are missing in the cache, plan downloads or builds them after it has inspected the nodes. A build takes 15 to 35 minutes on 2 cores. kubewright artifacts ensure does this earlier.',
    ].join('\n'),
    examples: [
      'kubewright plan',
      'kubewright plan --details | less',
      'kubewright plan -f prod.yaml --exit-code',
      'kubewright plan -o json > plan.json',
      'kubewright plan -o markdown > comment.md',
    ],
  }),
});
