import type { PlannedRenewal } from '../../app/keys/plan-certs-renewal.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderClosing } from '../../render/closing.ts';
import { renderReport } from '../../render/findings.ts';
import { renderPlan } from '../../render/plan.ts';
import { quote } from '../../shell/quote.ts';
import { carryOut, isAgreed, isTakeOverAgreed, leaveAll } from '../run/carry-out.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import type { CommonFlags, FileFlag, TakeOverFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import type { Words } from '../terminal.ts';
import { answer, say, show } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';
import { sayRefused } from '../deploy/with-plan.ts';

export interface RenewFlags extends CommonFlags, FileFlag, SudoFlags, TakeOverFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly verify: boolean;
}

const GOAL = 'the certificates are renewed';
const COMMAND = 'certs renew';

export async function renewCertificates(this: CliContext, flags: RenewFlags): Promise<void> {
  const startedMs = Date.now();
  const { dryRun = false, yes, file, takeOver, verify } = flags;
  const { terminal, interruption, verbs } = this;
  if (!(await isTakeOverAgreed(this, { ...flags, onlyLooks: dryRun ? '--dry-run' : undefined }))) return leaveAll(this);
  await withFleet(this, { file, sudo: flags, onlyLooks: dryRun }, async ({ loaded, fleet }) => {
    const option = `${file === undefined ? '' : ` -f ${quote(file)}`}${sudoWords(flags)}`;
    const again = `kubewright ${COMMAND}${option}`;
    const { planCertsRenewal } = await verbs.certs();
    const onProgress = (line: string): void => say(terminal, line);
    const planned = await planCertsRenewal(loaded, { fleet, signal: interruption.signal, onProgress, collect: !dryRun, takeOver });
    const inWords: Words<PlanJson> = (plan, paint) => renderPlan(plan, { paint, nothing: GOAL });
    if (dryRun) answer(terminal, planned.json, inWords);
    else if (terminal.format === 'text') show(terminal, planned.json, inWords);
    sayRefused(terminal, planned.refused);
    if (dryRun) return exitWith(this, planned.refused.length > 0 ? exitCodes.unreachable : exitCodes.ok);
    if (yes !== true && !(await isAgreed(this, { command: COMMAND, hint: `look at ${again} --dry-run, then run it with --yes` }))) return leaveAll(this, takeOver);
    const { verifyApplied } = await verbs.verifyApplied();
    const check = (line: (what: string) => void) => verifyApplied({ cluster: loaded.cluster, fleet, signal: interruption.signal, onProgress: line });
    const outcome = await carryOut(this, { planned, fleet, command: COMMAND, again, check: verify ? check : undefined });
    if (terminal.format === 'text') {
      const { verification } = outcome;
      if (verification !== undefined && verification.exitCode !== 0) show(terminal, verification.report, renderReport);
      const checkAgain = verification !== undefined && verification.exitCode !== 0 ? `kubewright verify${option}` : undefined;
      show(terminal, { ...outcome, again, checkAgain, goal: GOAL, next: copyLines(planned, option), elapsedMs: Date.now() - startedMs }, renderClosing);
    }
    exitWith(this, outcome.exitCode);
  });
}

/** Names the kubeconfigs of people, because each has a certificate of its own. */
function copyLines({ copies }: PlannedRenewal, option: string): readonly string[] {
  return [
    ...(copies.length === 0 ? [] : ['these copies of admin.conf still have their old certificate:']),
    ...copies.map(({ node, path, notAfter }) => `  ${node} ${path}, expires ${notAfter.slice(0, '2026-01-31'.length)}`),
    `next: if your own kubeconfig expires soon, get a new one with kubewright kubeconfig${option} --merge`,
  ];
}
