import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { SettleContext } from '../../app/look/observe-settled.ts';
import type { RunnablePlan } from '../../app/plans/runnable-plan.ts';
import type { Consent } from '../../app/deploy/preflight.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderClosing } from '../../render/closing.ts';
import { renderPlan } from '../../render/plan.ts';
import { quote } from '../../shell/quote.ts';
import { carryOut, isAgreed, isTakeOverAgreed, leaveAll } from './carry-out.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import type { CommonFlags, FileFlag, TakeOverFlag } from '../flags/flags.ts';
import { commonFlags, fileFlag, takeOverFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { sudoFlags, sudoWords } from '../flags/sudo-flags.ts';
import type { Words } from '../terminal.ts';
import { answer, say, show } from '../terminal.ts';
import { withFleet } from './with-fleet.ts';

export interface CarryOutFlags extends CommonFlags, FileFlag, SudoFlags, TakeOverFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

/** Flags of commands that plan one kind of change and carry it out. */
export const carryOutFlags = {
  ...fileFlag,
  ...sudoFlags,
  ...commonFlags,
  dryRun: { kind: 'boolean', optional: true, withNegated: false, brief: 'only show the plan' },
  ...takeOverFlag,
  yes: { kind: 'boolean', optional: true, withNegated: false, brief: 'do not ask before changing nodes' },
} as const;

/** A command that plans one kind of change and carries it out. */
export interface PlannedCommand<P extends RunnablePlan = RunnablePlan> {
  /** Without its flags. */
  readonly command: string;
  /** What is true afterwards. */
  readonly goal: string;
  /** Last lines after a run. */
  readonly next: readonly string[];
  readonly plan: (loaded: LoadedCluster, context: SettleContext) => Promise<P>;
  /** Flags of this command alone, as part of a command line. */
  readonly words?: string;
  /** Lines about a plan with steps, before the question. */
  readonly notes?: (planned: P) => readonly string[];
  /** With `--yes`, the user must also name the cluster: `--allow CODE=CLUSTER`. */
  readonly consent?: Omit<NamedConsent, 'name'> & Pick<NamedCommand, 'deed'>;
}

/** Plans, shows the plan, asks, and carries it out. */
export async function carryOutCommand<P extends RunnablePlan>(context: CliContext, flags: CarryOutFlags, wish: PlannedCommand<P>): Promise<void> {
  const { command, goal, next, plan, words = '', notes = () => [], consent } = wish;
  const startedMs = Date.now();
  const { dryRun = false, yes, file, takeOver } = flags;
  const { terminal, interruption } = context;
  if (!(await isTakeOverAgreed(context, { ...flags, onlyLooks: dryRun ? '--dry-run' : undefined }))) return leaveAll(context);
  await withFleet(context, { file, sudo: flags, onlyLooks: dryRun }, async ({ loaded, fleet }) => {
    const again = `kubewright ${command}${file === undefined ? '' : ` -f ${quote(file)}`}${words}${sudoWords(flags)}`;
    const confirmed = consent === undefined ? '--yes' : confirmedBy(consent, loaded.cluster.wide.name, { command, again, isNeeded: yes === true && !dryRun });
    const planned = await plan(loaded, { fleet, signal: interruption.signal, onProgress: (line) => say(terminal, line), collect: !dryRun, takeOver });
    const inWords: Words<PlanJson> = (value, paint) => renderPlan(value, { paint, nothing: goal });
    const hasSteps = planned.json.steps.length > 0;
    if (dryRun) answer(terminal, planned.json, inWords);
    else if (terminal.format === 'text' && hasSteps) show(terminal, planned.json, inWords);
    for (const line of hasSteps ? notes(planned) : []) say(terminal, line);
    if (dryRun) return exitWith(context, exitCodes.ok);
    if (hasSteps && yes !== true && !(await isAgreed(context, { command, hint: `look at ${again} --dry-run, then run it with ${confirmed}` }))) return leaveAll(context, takeOver);
    const outcome = await carryOut(context, { planned, fleet, command, again });
    if (terminal.format === 'text') show(terminal, { ...outcome, again, goal, next: hasSteps ? next : [], elapsedMs: Date.now() - startedMs }, renderClosing);
    exitWith(context, outcome.exitCode);
  });
}

/** The flags that confirm the command. Throws `usage` if they are needed and missing. */
function confirmedBy(
  consent: NonNullable<PlannedCommand['consent']>,
  name: string,
  { command, again, isNeeded }: { readonly command: string; readonly again: string; readonly isNeeded: boolean },
): string {
  const confirmed = `--yes --allow ${consent.code}=${name}`;
  expectClusterNamed({ ...consent, name }, { command, deed: consent.deed, isNeeded, full: `${again} ${confirmed}` });
  return confirmed;
}

interface NamedConsent {
  readonly code: string;
  readonly allowed: readonly Consent[];
  /** The cluster of the file. */
  readonly name: string;
}

interface NamedCommand {
  readonly command: string;
  /** What the command does with the cluster, as a noun. */
  readonly deed: string;
  /** Nobody is asked. */
  readonly isNeeded: boolean;
  /** The right command line. */
  readonly full: string;
}

/** Throws `usage` if the user must name the cluster, or has named another one, which was probably meant. */
export function expectClusterNamed({ code, allowed, name }: NamedConsent, { command, deed, isNeeded, full }: NamedCommand): void {
  if (allowed.some((consent) => consent.code !== code || consent.node !== name))
    throw new AppError('usage', `${command} accepts only --allow ${code}=${name}, the cluster of the file`, { hint: `run ${full}` });
  if (isNeeded && allowed.length === 0) throw new AppError('usage', `--yes alone does not allow ${deed} of cluster ${name}`, { hint: `name the cluster: ${full}` });
}
