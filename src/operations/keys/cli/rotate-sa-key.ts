import type { Consent } from '../../../app/consents/consents.ts';
import type { CliContext } from '../../../cli/context.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { fileWords } from '../../../cli/flags/flags.ts';
import { sudoWords } from '../../../cli/flags/login-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { PlannedSaKeyRotation } from '../run/plan-cluster-sa-key-rotation.ts';
import { splitExceptions } from './exceptions.ts';

export interface RotateSaKeyFlags extends CarryOutFlags {
  readonly prepare?: boolean;
  readonly keepOld?: boolean;
  readonly allow?: readonly Consent[];
}

const ENDS = {
  both: { words: ' --prepare', goal: 'every API server accepts tokens of the old and the new key' },
  signing: { words: ' --keep-old', goal: 'new tokens have the new key, and old tokens still work' },
  new: { words: '', goal: 'the cluster has a new key for service account tokens, and accepts only that one' },
} as const;

/** `rotate sa-key`. */
export async function rotateSaKey(this: CliContext, flags: RotateSaKeyFlags): Promise<void> {
  const { prepare = false, keepOld = false, allow = [], file } = flags;
  const option = `${fileWords(file)}${sudoWords(flags)}`;
  const command = `kubewright rotate sa-key${option}`;
  if (prepare && keepOld)
    throw new AppError('usage', '--prepare and --keep-old name different ends of the run', {
      hint: `run ${command} --prepare first, then ${command} --keep-old`,
    });
  const until = prepare ? 'both' : keepOld ? 'signing' : 'new';
  const { words, goal } = ENDS[until];
  const { kept, allowed } = splitExceptions(allow);
  await carryOutCommand<PlannedSaKeyRotation>(this, flags, {
    command: this.command,
    words: `${words}${kept}`,
    goal,
    next: ({ json, without }) =>
      json.steps.length === 0
        ? []
        : {
            both: [
              'next: give the new key to services outside of the cluster that check tokens: kubectl get --raw /openid/v1/jwks',
              `then sign tokens with it: ${command}${kept}`,
            ],
            signing: [
              'next: replace the tokens that users and services outside of the cluster have',
              `then reject the old ones: ${command}${kept}`,
            ],
            new: [
              'next: older tokens no longer work. Make a new backup, because older ones contain the old key',
              ...without.map(returnWords),
            ],
          }[until],
    notes: (planned) => notesOf(planned, until === 'new'),
    consent: { code: 'rotate-sa-key', allowed, deed: 'a rotation of the service account key' },
    plan: async (loaded, context) =>
      (await this.verbs.rotateSaKey()).planClusterSaKeyRotation(loaded, { ...context, until }),
  });
}

const returnWords = (node: string): string =>
  `${node} is down, and its pods keep old tokens. If it returns without a reboot, run kubewright node reboot ${node}`;

function notesOf({ without, unmanaged, secrets }: PlannedSaKeyRotation, isWhole: boolean): readonly string[] {
  if (!isWhole) return [];
  const names = secrets.map(({ name, lastUsed }) =>
    lastUsed === undefined ? name : `${name} (last used on ${lastUsed})`,
  );
  return [
    'tokens that people made, such as with kubectl create token, stop working. To replace them first, run the command with --keep-old',
    ...without.map(returnWords),
    ...(names.length === 0
      ? []
      : [`these Secrets get new tokens, and copies of the old ones stop working at once: ${names.join(', ')}`]),
    ...(unmanaged.length === 0
      ? []
      : [
          `these pods may use the API, and kubewright cannot restart them. If their programs read their token only once, restart them first: ${unmanaged.join(', ')}`,
        ]),
  ];
}
