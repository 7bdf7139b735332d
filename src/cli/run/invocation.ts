import type { Consent, Consents, Purpose } from '../../app/consents/consents.ts';
import type { ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderReport } from '../../render/findings.ts';
import { exitWith, type CliContext } from '../context.ts';
import type { EndRunFlag } from '../flags/flags.ts';
import { show } from '../terminal.ts';

/** Flags of commands that run a plan. */
export interface RunFlags extends EndRunFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly stats?: boolean;
  readonly allow?: readonly Consent[];
}

/** A command that plans, and may run its plan. */
export interface Invocation {
  readonly purpose: Purpose;
  /** Whether the user has agreed in advance. */
  readonly yes: boolean;
  /** Whether the last lines show the traffic of each machine. */
  readonly stats: boolean;
  readonly startedMs: number;
}

/**
 * Reads the flags, and asks the user before `--end-run` ends another run, which may be active.
 * If the user declines, reports that and returns undefined. Throws `usage` if no one can answer.
 */
export async function invocationOf(context: CliContext, flags: RunFlags): Promise<Invocation | undefined> {
  const { yes = false, dryRun = false, stats = false, allow = [], endRun } = flags;
  if (dryRun) refuseEndRun(flags, '--dry-run');
  if (endRun !== undefined && !yes && !(await isEndAgreed(context, endRun))) return leaveAll(context);
  return {
    purpose: dryRun
      ? { kind: 'preview', allowed: allow }
      : { kind: 'run', consents: consentsOf(context, allow, yes), endRun },
    yes,
    stats,
    startedMs: Date.now(),
  };
}

/** Throws `usage` if `--end-run` is given together with this flag, which prevents all changes. */
export function refuseEndRun(flags: EndRunFlag, flag: string): void {
  if (flags.endRun !== undefined)
    throw new AppError('usage', `--end-run ends another run, but ${flag} changes nothing`, {
      hint: 'remove one of the two flags',
    });
}

/** Whether the plan will run and nobody will be asked. */
export const isUnattended = ({ purpose, yes }: Invocation): boolean => yes && purpose.kind === 'run';

export const canAsk = ({ terminal }: CliContext): boolean => terminal.canAsk && terminal.format === 'text';

/**
 * Reports that nothing was changed, and sets the exit code. `ended`: a run whose locks `--end-run` has already taken.
 */
export function leaveAll(context: CliContext, ended?: string): undefined {
  context.terminal.stdout.write(
    ended === undefined
      ? 'nothing was changed\n'
      : `nothing was changed, but run ${ended} was ended. The next kubewright apply continues from there\n`,
  );
  exitWith(context, exitCodes.interrupted);
}

async function isEndAgreed(context: CliContext, run: string): Promise<boolean> {
  if (canAsk(context)) return context.ask(`End run ${run} now? It stays ended even if you decline the plan.`);
  throw new AppError(
    'usage',
    '--end-run ends another run at once. It needs your confirmation, and cannot ask for it here',
    { hint: 'add --yes' },
  );
}

/** Warnings need `--allow`, or a user who has read them. `--yes` does not permit them. */
function consentsOf(context: CliContext, allowed: readonly Consent[], yes: boolean): Consents {
  if (yes || !canAsk(context)) return { allowed };
  const ask = async (report: ReportJson): Promise<boolean> => {
    show(context.terminal, report, renderReport);
    return context.ask('Continue despite these warnings?');
  };
  return { allowed, ask };
}
