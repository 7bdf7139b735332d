import type { Consent } from '../../app/deploy/preflight.ts';
import type { PlannedRecovery } from '../../app/etcd/plan-recovery.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderClosing } from '../../render/closing.ts';
import { renderPlan } from '../../render/plan.ts';
import { renderSummary } from '../../render/summary.ts';
import { quote } from '../../shell/quote.ts';
import { KEPT_DIR } from '../../shell/remote-paths.ts';
import { carryOut, isAgreed, isTakeOverAgreed, leaveAll } from '../run/carry-out.ts';
import { expectClusterNamed } from '../run/carry-out-command.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import type { CommonFlags, DeadFlag, FileFlag, TakeOverFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import type { Words } from '../terminal.ts';
import { answer, say, show } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';
import { sayRefused } from '../deploy/with-plan.ts';

export interface RecoverFlags extends CommonFlags, FileFlag, SudoFlags, TakeOverFlag, DeadFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly allow?: readonly Consent[];
}

const GOAL = 'etcd has a quorum, and no lost control plane is left in the cluster';

export async function recover(this: CliContext, flags: RecoverFlags): Promise<void> {
  const startedMs = Date.now();
  const { dryRun = false, yes, file, takeOver, dead = [], allow = [] } = flags;
  const { terminal, interruption, verbs } = this;
  if (!(await isTakeOverAgreed(this, { ...flags, onlyLooks: dryRun ? '--dry-run' : undefined }))) return leaveAll(this);
  await withFleet(this, { file, sudo: flags, onlyLooks: dryRun }, async ({ loaded, fleet }) => {
    const { name } = loaded.cluster.wide;
    const option = file === undefined ? '' : ` -f ${quote(file)}`;
    const again = `kubewright recover${option}${dead.map((node) => ` --dead ${node}`).join('')}${sudoWords(flags)}`;
    const consent = `--yes --allow recover=${name}`;
    // Data may be lost for good, so `--yes` is not enough.
    expectClusterNamed({ code: 'recover', allowed: allow, name }, { command: 'recover', deed: 'the recovery', isNeeded: yes === true && !dryRun, full: `${again} ${consent}` });
    const { planClusterRecovery } = await verbs.recover();
    const onProgress = (line: string): void => say(terminal, line);
    const planned = await planClusterRecovery(loaded, { fleet, signal: interruption.signal, onProgress, collect: !dryRun, takeOver, dead });
    if (dryRun) {
      const inWords: Words<PlanJson> = (plan, paint) => renderPlan(plan, { paint, nothing: GOAL });
      answer(terminal, planned.json, inWords);
      sayRefused(terminal, planned.refused);
      return exitWith(this, exitCodes.ok);
    }
    const hasSteps = planned.json.steps.length > 0;
    const members = planned.survival === undefined ? [] : [planned.survival.survivor.name, ...planned.survival.others];
    if (terminal.format === 'text') show(terminal, planned.json, (plan, paint) => renderSummary(plan, { paint, members }));
    sayRefused(terminal, planned.refused);
    if (hasSteps && yes !== true && !(await isAgreed(this, { command: 'recover', hint: `look at ${again} --dry-run, then run it with ${consent}` })))
      return leaveAll(this, takeOver);
    const outcome = await carryOut(this, { planned, fleet, command: 'recover', again });
    if (terminal.format === 'text') show(terminal, { ...outcome, again, goal: GOAL, next: nextLines(planned, option), elapsedMs: Date.now() - startedMs }, renderClosing);
    exitWith(this, outcome.exitCode);
  });
}

function nextLines({ survival }: PlannedRecovery, option: string): readonly string[] {
  const lost = survival?.lost ?? [];
  const replaced = lost.length === 0 ? '' : `install new machines for ${lost.join(', ')}, or remove these nodes from the cluster file. Then `;
  return [
    `next: ${replaced}run kubewright apply${option}`,
    ...(survival === undefined
      ? []
      : [`etcd's old data is in ${KEPT_DIR} on ${[survival.survivor.name, ...survival.others].join(', ')}. Delete it when kubewright verify finds nothing`]),
  ];
}
