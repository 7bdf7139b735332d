import type { Consent } from '../../../app/consents/consents.ts';
import type { PlannedRecovery } from '../run/plan-cluster-recovery.ts';
import { renderSummary } from '../../../render/summary.ts';
import { KEPT_DIR } from '../../../shell/remote-paths.ts';
import type { CliContext } from '../../../cli/context.ts';
import { deadWords, fileWords, type DeadFlag } from '../../../cli/flags/flags.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';

export interface RecoverFlags extends CarryOutFlags, DeadFlag {
  readonly allow?: readonly Consent[];
}

export async function recover(this: CliContext, flags: RecoverFlags): Promise<void> {
  const { file, dead = [], allow = [] } = flags;
  await carryOutCommand<PlannedRecovery>(this, flags, {
    command: 'recover',
    words: deadWords(dead),
    goal: 'etcd has a quorum, and no lost control plane is left in the cluster',
    proposal: (planned) => (plan, paint) => renderSummary(plan, { paint, members: membersOf(planned) }),
    next: (planned) => nextLines(planned, fileWords(file)),
    // Data may be lost for good, so `--yes` is not enough.
    consent: { code: 'recover', allowed: allow, deed: 'the recovery' },
    plan: async (loaded, context) => (await this.verbs.recover()).planClusterRecovery(loaded, { ...context, dead }),
  });
}

const membersOf = ({ survival }: PlannedRecovery): readonly string[] =>
  survival === undefined ? [] : [survival.survivor.name, ...survival.others];

function nextLines({ survival }: PlannedRecovery, option: string): readonly string[] {
  const lost = survival?.lost ?? [];
  const replaced =
    lost.length === 0
      ? ''
      : `install new machines for ${lost.join(', ')}, or remove these nodes from the cluster file. Then `;
  const others = survival?.others ?? [];
  const joins = others.length === 0 ? '' : `, which joins ${others.join(', ')} again`;
  return [
    `next: ${replaced}run kubewright apply${option}${joins}`,
    ...(survival === undefined
      ? []
      : [
          `etcd's old data is in ${KEPT_DIR} on ${[survival.survivor.name, ...survival.others].join(', ')}. Delete it when kubewright verify finds nothing`,
        ]),
  ];
}
