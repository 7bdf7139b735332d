import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import {
  commonFlags,
  deadFlag,
  fileFlag,
  sourceFlag,
  statsFlag,
  takeOverFlag,
  untilFlag,
  verifyFlag,
} from '../flags/flags.ts';
import type { ApplyFlags } from './apply.ts';
import { allowFlag, yesAliases, yesFlag } from '../flags/consent-flags.ts';
import { sudoFlags } from '../flags/sudo-flags.ts';
import { applyAllows } from '../../app/consents/allow.ts';
import { hostKeysFlag } from '../flags/host-keys-flag.ts';
import { bootTimeoutFlag } from '../flags/boot-timeout-flag.ts';

export const applyCommand = buildCommand<ApplyFlags, []>({
  loader: async () => (await import('./apply.ts')).apply,
  parameters: {
    flags: {
      ...fileFlag,
      ...sourceFlag,
      ...sudoFlags,
      ...hostKeysFlag,
      ...bootTimeoutFlag,
      ...commonFlags,
      check: { kind: 'boolean', optional: true, withNegated: false, brief: 'only check the machines' },
      ...allowFlag(applyAllows),
      plan: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'carry out only what this reviewed plan contains; plan -o json writes it',
      },
      ...deadFlag,
      ...untilFlag,
      ...takeOverFlag,
      ...statsFlag,
      ...verifyFlag,
      ...yesFlag,
    },
    aliases: yesAliases,
  },
  docs: describeCommand({
    brief: 'create the cluster, or change it to match the cluster file',
    text: [
      'Checks all machines, shows the plan, asks, and carries it out. ' +
        'An error of the check stops it. To continue despite a warning, pass --allow.',
      'If something fails, run it again. It looks at the machines and continues from there.',
      'A run that changed something ends with the checks of verify, which start a pod on each node. ' +
        'Their result decides the exit code. --no-verify skips them.',
      'The first run writes the digests of all programs and images into cluster.lock, next to the cluster file. ' +
        'Later runs use the same ones. See kubewright artifacts lock --help.',
      'A user other than root (ssh.user in the cluster file) becomes root with sudo. ' +
        'kubewright tries a password on one machine first, and once on each.',
      'Ctrl-C starts no new step and waits for running ones. ' +
        'A second Ctrl-C ends kubewright, and running steps finish on their nodes.',
    ].join('\n'),
    examples: [
      'kubewright apply',
      'kubewright apply --check',
      'kubewright apply -f prod.yaml --yes',
      'kubewright apply --no-verify',
      'kubewright apply --yes --plan plan.json',
      'kubewright apply --source bundle:bundle',
      'kubewright apply --yes --allow swap-on=w-1',
      'kubewright apply --allow remove=w-3',
      'kubewright apply --dead cp-2',
      'kubewright apply --until w-1',
      'kubewright apply --ask-sudo-password',
      'kubewright apply --yes --sudo-password-file /run/secrets/sudo',
      'kubewright apply --yes -o json > events.jsonl',
    ],
  }),
});
