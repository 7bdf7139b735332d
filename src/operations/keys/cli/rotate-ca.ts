import type { Consent } from '../../../app/consents/consents.ts';
import type { CliContext } from '../../../cli/context.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { fileWords } from '../../../cli/flags/flags.ts';
import { sudoWords } from '../../../cli/flags/login-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';
import type { PlannedCaRotation } from '../run/plan-cluster-ca-rotation.ts';
import { splitExceptions } from './exceptions.ts';

export interface RotateCaFlags extends CarryOutFlags {
  readonly prepare?: boolean;
  readonly allow?: readonly Consent[];
}

export async function rotateCa(this: CliContext, flags: RotateCaFlags): Promise<void> {
  const { prepare = false, allow = [], file } = flags;
  const option = `${fileWords(file)}${sudoWords(flags)}`;
  const login = `kubewright kubeconfig${option} --merge`;
  const { kept, allowed } = splitExceptions(allow);
  await carryOutCommand<PlannedCaRotation>(this, flags, {
    command: this.command,
    words: `${prepare ? ' --prepare' : ''}${kept}`,
    goal: prepare ? 'every node trusts the old and the new CAs' : 'the cluster has new CAs, and trusts only them',
    leaves: prepare ? 'ca-expiry' : undefined,
    next: ({ json, needsApply, without }) =>
      json.steps.length === 0
        ? []
        : prepare
          ? [
              `next: give everybody a new kubeconfig, which also works afterwards: ${login}`,
              `then replace the CAs: kubewright rotate ca${option}${kept}`,
            ]
          : [
              `next: older kubeconfigs no longer work. Get a new one: ${login}`,
              ...(needsApply ? [`then record the new CA for joins and renewals: kubewright apply${option}`] : []),
              'then make a new backup, because older backups and snapshots bring the old CAs back',
              ...without.map(returnWords),
            ],
    notes: (planned) => notesOf(planned, prepare),
    consent: { code: 'rotate-ca', allowed, deed: 'a CA rotation' },
    plan: async (loaded, context) =>
      (await this.verbs.rotateCa()).planClusterCaRotation(loaded, { ...context, onlyPrepares: prepare }),
  });
}

const returnWords = (node: string): string =>
  `${node} is down and keeps the old CA, so the cluster will reject it. When it returns, run kubeadm reset there and kubectl delete node ${node}. Then kubewright apply joins it again, unless it is on hold`;

function notesOf(
  { without, unmanaged, copies, isPrepared }: PlannedCaRotation,
  onlyPrepares: boolean,
): readonly string[] {
  const loss = isPrepared
    ? 'kubeconfigs and client certificates from before the preparation stop working'
    : 'kubeconfigs and client certificates from before stop working. To replace them first, run the command with --prepare';
  return [
    'the key that signs service account tokens stays. kubewright rotate sa-key replaces it',
    ...without.map((node) =>
      onlyPrepares
        ? `${node} is down. If it returns before the rotation ends, the next run includes it`
        : returnWords(node),
    ),
    ...(unmanaged.length === 0
      ? []
      : [
          `these pods may use the API, and kubewright cannot restart them. If their programs read the CA only once, restart them after the run: ${unmanaged.join(', ')}`,
        ]),
    ...(onlyPrepares ? [] : [loss]),
    ...(onlyPrepares
      ? []
      : copies.map(
          ({ node, path }) => `${node}: ${path} is a copy of an older kubeconfig, and kubewright does not change it`,
        )),
  ];
}
