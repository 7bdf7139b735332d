import type { Consent, Consents } from '../../app/deploy/preflight.ts';
import type { PlannedCluster } from '../../app/deploy/plan-cluster.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { ReportJson } from '../../contract/report.ts';
import { exitCodes } from '../../errors/codes.ts';
import type { Closing } from '../../render/closing.ts';
import { renderClosing } from '../../render/closing.ts';
import { renderFileEdit } from '../../render/file-diff.ts';
import { renderReport } from '../../render/findings.ts';
import { renderSummary } from '../../render/summary.ts';
import { quote } from '../../shell/quote.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import { systemWords } from '../../util/system-words.ts';
import type { Verification } from '../../app/deploy/verify-applied.ts';
import type { CarriedOut, ToCarryOut } from '../run/carry-out.ts';
import { carryOut, isAgreed, isTakeOverAgreed, leaveAll } from '../run/carry-out.ts';
import { carryOutStages } from './carry-out-stages.ts';
import type { CommonFlags, DeadFlag, FileFlag, SourceFlag, TakeOverFlag, UntilFlag } from '../flags/flags.ts';
import { untilWords } from '../flags/flags.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import { consentWords } from '../flags/parse-consent.ts';
import { sourceWords } from '../flags/parse-source.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import { answer, say, show } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';
import type { PlanWith, PlanWithFleet } from './with-plan.ts';
import { sayRefused, summaryViewOf, withPlan } from './with-plan.ts';

export interface ApplyFlags extends CommonFlags, DeadFlag, FileFlag, SourceFlag, SudoFlags, TakeOverFlag, UntilFlag {
  readonly yes?: boolean;
  readonly check?: boolean;
  /** A reviewed plan. */
  readonly plan?: string;
  /** Whether the cluster is checked after a run that changed something. */
  readonly verify: boolean;
  readonly allow?: readonly Consent[];
}

export async function apply(this: CliContext, flags: ApplyFlags): Promise<void> {
  if (!(await isTakeOverAgreed(this, { ...flags, onlyLooks: flags.check === true ? '--check' : undefined }))) return leaveAll(this);
  if (flags.check === true) return check(this, flags);
  return applyEdited(this, flags, []);
}

/**
 * Plans for the cluster file with these edits, asks the user, writes the edits and runs the plan. If the plan is rejected or declined, the file stays as it is.
 * `changed`: see `PlanContext`.
 */
export async function applyEdited(context: CliContext, flags: ApplyFlags, edits: readonly FileEdit[], changed?: ReadonlySet<string>): Promise<void> {
  return carryOutFile(context, flags, { edits, changed });
}

/** How a command differs from `apply`. */
export interface ApplyVariant {
  readonly edits?: readonly FileEdit[];
  readonly changed?: ReadonlySet<string> | undefined;
  readonly planWith?: PlanWith;
  /** The name of the command, the whole command line that continues after a failure, the state that it reaches, and what to do if nobody can be asked. */
  readonly words?: Pick<Closing, 'again' | 'goal'> & typeof QUESTION;
}

/** Plans for the cluster file, asks the user, and runs the plan. */
export async function carryOutFile(context: CliContext, flags: ApplyFlags, { edits, changed, planWith, words }: ApplyVariant): Promise<void> {
  const { file, source, yes, takeOver, dead, until } = flags;
  const startedMs = Date.now();
  const { command, hint, again } = words ?? { ...QUESTION, ...wordsOf(flags) };
  const refuseOther = await reviewOf(context, flags);
  await withPlan(
    context,
    { file, source, sudo: flags, collect: true, consents: consentsOf(context, flags), takeOver, dead, edits, changed, until, planWith },
    async ({ planned, fleet, planNext }) => {
      refuseOther(planned.json);
      const carryOutPlan = async (toRun: PlannedCluster): Promise<CarriedOut | undefined> => {
        const { json, refused, newLock, loaded } = toRun;
        showPlan(context, toRun);
        sayRefused(context.terminal, refused);
        const question = loaded.edited === undefined ? { command, hint } : QUESTION_OF_EDIT;
        if (json.steps.length > 0 && yes !== true && !(await isAgreed(context, question))) return undefined;
        if (loaded.edited !== undefined) await (await context.verbs.editedFile()).saveEditedFile(loaded);
        if (newLock !== undefined) await keepNewLock(context, newLock);
        const check = flags.verify ? await checkAfter(context, { planned: toRun, fleet }) : undefined;
        return carryOut(context, { planned: toRun, fleet, command, again, check });
      };
      const isOnlyOne = until !== undefined || flags.plan !== undefined;
      const end = await carryOutStages({ planned, carryOutPlan, planNext, isOnlyOne, say: (line) => say(context.terminal, line) });
      if (end.isDeclined) return end.reached === undefined ? leaveAll(context, takeOver) : leaveAt(context, end.reached);
      const { outcome, last } = end;
      if (context.terminal.format === 'text') {
        const { verification } = outcome;
        if (verification !== undefined && hasWords(verification.report)) show(context.terminal, verification.report, renderReport);
        const closing = { ...wordsOf(flags, verification), ...words, ...wordsOnTheWay(flags, last.json), ...(last.refused.length > 0 && { checkAgain: undefined }) };
        show(context.terminal, { ...outcome, ...closing, elapsedMs: Date.now() - startedMs }, renderClosing);
      }
      exitWith(context, outcome.exitCode);
    },
  );
}

/** Reports a declined plan after an earlier one has changed the cluster. */
function leaveAt(context: CliContext, reached: string): void {
  context.terminal.stdout.write(`the cluster stays at Kubernetes ${reached}. The next kubewright apply continues from there\n`);
  exitWith(context, exitCodes.interrupted);
}

function showPlan({ terminal }: CliContext, planned: PlannedCluster): void {
  const { json, loaded } = planned;
  if (terminal.format !== 'text') return;
  if (loaded.edited !== undefined) show(terminal, { path: loaded.path, edited: loaded.edited }, renderFileEdit);
  show(terminal, json, (value, paint) => renderSummary(value, { paint, ...summaryViewOf(planned) }));
}

/** Rejects plans that do more than the reviewed one. Without a reviewed plan, rejects none. */
async function reviewOf({ verbs, interruption }: CliContext, { plan }: ApplyFlags): Promise<(json: PlanJson) => void> {
  if (plan === undefined) return () => undefined;
  const { readReviewedPlan, refuseUnreviewed } = await verbs.reviewedPlan();
  const reviewed = await readReviewedPlan(plan, interruption.signal);
  return (json) => refuseUnreviewed(json, reviewed);
}

const hasWords = ({ findings, unknown }: ReportJson): boolean => findings.length + unknown.length > 0;

/** The steps that bring a node into a cluster. */
const JOINS = /\/(?:init|join)$/;

/**
 * The checks of `verify`. Undefined if the plan has no steps, or if nodes join a cluster without kubewright's network plugin. Such nodes become Ready only
 * after the user has installed a plugin.
 */
async function checkAfter({ verbs, interruption }: CliContext, { planned, fleet }: PlanWithFleet): Promise<ToCarryOut['check']> {
  const { cluster } = planned.loaded;
  if (planned.json.steps.length === 0 || (cluster.wide.network.plugin === 'none' && planned.json.steps.some(({ id }) => JOINS.test(id)))) return undefined;
  const { verifyApplied } = await verbs.verifyApplied();
  const looked = new Map([...fleet].filter(([lane]) => planned.fleet?.has(lane) !== false));
  return (onProgress) => verifyApplied({ cluster, fleet: looked, signal: interruption.signal, onProgress });
}

const QUESTION = { command: 'apply', hint: 'look at kubewright plan, then run apply with --yes' };
/** The edit is not in the file yet, so `plan` and `apply` would not know it. */
const QUESTION_OF_EDIT = { command: 'this command', hint: 'run it again with --yes' };

/** If the lock cannot be written, the deployment continues. */
async function keepNewLock({ terminal, verbs }: CliContext, { path, lock }: NonNullable<PlannedCluster['newLock']>): Promise<void> {
  const { writeLock } = await verbs.lock();
  try {
    await writeLock(path, lock);
    say(terminal, `wrote ${path}, which pins the bytes of all programs and images for later runs. Keep it next to the cluster file`);
  } catch (cause) {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
    say(terminal, `${path} could not be written (${systemWords(cause)}). Later runs may use other programs and images`);
  }
}

/** Runs only preflight. */
async function check(context: CliContext, { file, source, allow = [], ...sudo }: ApplyFlags): Promise<void> {
  const { terminal, interruption, verbs } = context;
  await withFleet(context, { file, sudo, onlyLooks: true, judgesFile: true, secrets: true }, async ({ loaded, fleet }) => {
    const { checkCluster } = await verbs.check();
    const onProgress = (line: string): void => say(terminal, line);
    const { report, exitCode, next } = await checkCluster(loaded, { fleet, signal: interruption.signal, onProgress, consents: { allowed: allow }, source });
    answer(terminal, report, renderReport);
    if (next !== undefined) say(terminal, `next: ${next}`);
    exitWith(context, exitCode);
  });
}

/** Warnings need `--allow`, or a user who has read them. `--yes` does not permit them. */
function consentsOf({ terminal, ask }: CliContext, { allow = [], yes }: ApplyFlags): Consents {
  if (!terminal.canAsk || terminal.format === 'json' || yes === true) return { allowed: allow };
  const askPerson = async (report: ReportJson): Promise<boolean> => {
    show(terminal, report, renderReport);
    return ask('Continue despite these warnings?');
  };
  return { allowed: allow, ask: askPerson };
}

const optionWords = ({ file, ...sudo }: ApplyFlags): string => `${file === undefined ? '' : ` -f ${quote(file)}`}${sudoWords(sudo)}`;

function wordsOf(flags: ApplyFlags, verification?: Verification): Pick<Closing, 'again' | 'goal' | 'next' | 'checkAgain'> {
  const { source, plan, allow = [], dead = [], until } = flags;
  const option = optionWords(flags);
  return {
    again: `kubewright apply${option}${source === undefined ? '' : ` --source ${quote(sourceWords(source))}`}${consentWords(allow)}${plan === undefined ? '' : ` --plan ${quote(plan)}`}${dead.map((node) => ` --dead ${node}`).join('')}${untilWords(until)}`,
    goal: until === undefined ? 'the cluster matches the cluster file' : `${until} has the version in the cluster file`,
    ...(verification !== undefined && verification.exitCode !== 0 && { checkAgain: `kubewright verify${option}` }),
    next: [
      'next:',
      ...(until === undefined ? [] : [`  kubewright apply${option}   # upgrades the other workers`]),
      ...(verification === undefined ? [`  kubewright verify${option}`] : []),
      `  kubewright kubeconfig${option} --out kubeconfig`,
      '  kubectl --kubeconfig kubeconfig get nodes',
    ],
  };
}

/** Words for a run that ended at a version on the way. The next command is the one that continues, not `verify`. */
function wordsOnTheWay(flags: ApplyFlags, { stages: [reached, following] = [] }: PlanJson): Partial<Pick<Closing, 'goal' | 'next' | 'checkAgain'>> {
  if (following === undefined) return {};
  const { plan, until } = flags;
  const what = until === undefined ? `continues with ${following}` : `upgrades the other workers, then continues with ${following}`;
  return {
    goal: `${until ?? 'the cluster'} has ${reached}`,
    checkAgain: undefined,
    next: [`next: kubewright ${plan === undefined ? 'apply' : 'plan'}${optionWords(flags)}   # ${what}`],
  };
}
