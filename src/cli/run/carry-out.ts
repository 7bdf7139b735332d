import type { Fleet } from '../../app/fleet/fleet.ts';
import { estimated } from '../../app/flow/estimated.ts';
import type { Operation } from '../../app/flow/operation.ts';
import type { RunWatcher, VerifiedOutcome, VerifyProgress } from '../../app/flow/run-and-verify.ts';
import { runOperation, warnIfDoomed, type OperationEnd, type Requester } from '../../app/flow/run-operation.ts';
import type { RunnablePlan } from '../../app/plans/runnable-plan.ts';
import type { EventFields } from '../../contract/event.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderClosing, type Closing } from '../../render/closing.ts';
import { renderReport } from '../../render/findings.ts';
import { showProgress } from '../../render/progress.ts';
import { asLines } from '../../util/progress.ts';
import { exitWith, type CliContext, type Interruption } from '../context.ts';
import { answer, progressOn, say, show, type Words } from '../terminal.ts';
import { canAsk, leaveAll, type Invocation } from './invocation.ts';
import { adviceForFailed, adviceForSkipped, sayRefused } from './skipped-steps.ts';
import { renderOutline } from '../../render/summary.ts';

/** What a command prints about its operation. */
export interface Wording<P> {
  /** The command line that continues if the run stops early. */
  readonly again: string;
  /** The plan of `--dry-run`. */
  readonly preview: (planned: P) => Words<PlanJson>;
  /** The plan before the question. Default: its outline. */
  readonly proposal?: ((planned: P) => Words<PlanJson>) | undefined;
  /** Lines after the plan. */
  readonly notes?: (planned: P) => readonly string[];
  /** For the error if nobody can be asked: the name of the command, and how to continue. */
  readonly unasked: (planned: P) => { readonly command: string; readonly hint: string };
  /** `report`: findings that precede the last lines. */
  readonly closing: (
    planned: P,
    outcome: VerifiedOutcome,
  ) => Pick<Closing, 'goal' | 'namesResult' | 'next' | 'keepsNext' | 'checkAgain' | 'advice'> & {
    readonly report?: ReportJson | undefined;
  };
}

export interface Job<P extends RunnablePlan> {
  readonly operation: Operation<P>;
  readonly wording: Wording<P>;
  /** Machines for plans that do not name their own. */
  readonly fleet: Fleet;
}

/**
 * Carries out an operation on the terminal, or only shows its plan. Sets the exit code.
 * Returns the outcome if a plan ran.
 */
export async function carryOut<P extends RunnablePlan>(
  context: CliContext,
  invocation: Invocation,
  job: Job<P>,
): Promise<VerifiedOutcome | undefined> {
  const { wording, fleet } = job;
  const { verbs, interruption } = context;
  const operation = estimated(job.operation, verbs);
  if (invocation.purpose.kind === 'preview') {
    const planned = await operation.plan();
    showPreview(context, planned, wording);
    await sayIfDoomed(context, planned, job);
    return undefined;
  }
  const end = await runOperation(operation, requesterOn(context, invocation, wording), {
    fleet,
    signal: interruption.signal,
    hardSignal: interruption.hardSignal,
    applyCluster: async (planned, run) => (await verbs.apply()).applyCluster(planned, run),
  });
  return showEnd(context, invocation, end, wording);
}

function showPreview<P extends RunnablePlan>(context: CliContext, planned: P, wording: Wording<P>): void {
  answer(context.terminal, planned.json, wording.preview(planned));
  sayNotes(context, planned, wording);
  exitWith(context, planned.refused.length > 0 ? exitCodes.unreachable : exitCodes.ok);
}

export function sayIfDoomed<P extends RunnablePlan>(
  { terminal, interruption: { signal } }: CliContext,
  planned: P,
  { fleet }: Pick<Job<P>, 'fleet'>,
): Promise<void> {
  return warnIfDoomed(planned, { fleet, signal }, progressOn(terminal));
}

function requesterOn<P extends RunnablePlan>(
  context: CliContext,
  { yes }: Invocation,
  wording: Wording<P>,
): Requester<P> {
  const { terminal } = context;
  return {
    show: (planned) => {
      if (terminal.format === 'text') show(terminal, planned.json, wording.proposal?.(planned) ?? renderOutline);
      sayNotes(context, planned, wording);
    },
    agrees: async (planned) => {
      if (yes) return true;
      if (canAsk(context)) return context.ask('Run this plan?');
      const { command, hint } = wording.unasked(planned);
      throw new AppError(
        'usage',
        `${command} needs your confirmation before it changes machines, and cannot ask for it here`,
        { hint },
      );
    },
    watch: ({ json }) => watchRun(context, { hasSteps: json.steps.length > 0, again: wording.again }),
    onProgress: progressOn(terminal),
  };
}

function sayNotes<P extends RunnablePlan>({ terminal }: CliContext, planned: P, { notes }: Wording<P>): void {
  sayRefused(terminal, planned.refused);
  for (const line of notes?.(planned) ?? []) say(terminal, line);
}

function showEnd<P extends RunnablePlan>(
  context: CliContext,
  { purpose, stats, startedMs }: Invocation,
  end: OperationEnd<P>,
  { again, closing }: Wording<P>,
): VerifiedOutcome | undefined {
  const { terminal } = context;
  if (end.kind === 'declined') {
    if (end.reached !== undefined) return leaveAt(context, `the cluster stays at Kubernetes ${end.reached}`);
    if (end.hasRepaired) return leaveAt(context, 'only the repair has run');
    return leaveAll(context, purpose.kind === 'run' ? purpose.endRun : undefined);
  }
  const { planned, outcome } = end;
  if (terminal.format === 'text') {
    const { report, ...words } = closing(planned, outcome);
    const advice =
      words.advice ??
      (outcome.result === 'succeeded' ? adviceForSkipped(planned, again) : adviceForFailed(outcome, again));
    if (report !== undefined) show(terminal, { ...report, next: undefined }, renderReport);
    show(
      terminal,
      {
        ...outcome,
        ...words,
        advice,
        again,
        traffic: stats ? outcome.traffic : undefined,
        elapsedMs: Date.now() - startedMs,
      },
      renderClosing,
    );
  }
  exitWith(context, outcome.exitCode);
  return outcome;
}

/** Reports a declined plan after an earlier one has changed the cluster. */
function leaveAt(context: CliContext, state: string): undefined {
  context.terminal.stdout.write(`${state}. The next kubewright apply continues from there\n`);
  exitWith(context, exitCodes.interrupted);
}

/** How to continue if nobody can be asked, for commands with `--dry-run`. */
export const previewFirst = (again: string, confirmingFlags = '--yes'): string =>
  `look at ${again} --dry-run, then run it with ${confirmingFlags}`;

/** Shows the progress of a run. `again`: the command that continues if the run stops early. */
function watchRun(
  { terminal, interruption }: CliContext,
  { hasSteps, again }: { readonly hasSteps: boolean; readonly again: string },
): RunWatcher {
  const isJson = terminal.format === 'json';
  const progress = showProgress({ stream: terminal.stdout, format: terminal.format, env: terminal.env });
  const running = new Map<string, string>();
  const tell = (line: string): void => (isJson ? say(terminal, line) : progress.say(line));
  const stopTelling = tellOfStops(interruption, { tell, running, again });
  return {
    onEvent: (event) => {
      note(running, event);
      // A run without steps ends with its own message.
      if (isJson || hasSteps) progress.accept(event);
    },
    onLine: asLines(tell),
    ...(!isJson && { onVerify: asOneMoreStep((event) => progress.accept(event)) }),
    [Symbol.dispose]: () => {
      stopTelling();
      progress.end();
    },
  };
}

const VERIFY = { seq: 1, step: 'verify', title: 'verify the cluster' };
/** The longest waits are for pods that cannot start and for metrics that do not arrive. */
const VERIFY_TIMES = { usualMs: 15_000, mostMs: 240_000 };

/** Shows the checks after a run like one more step of it. */
function asOneMoreStep(accept: (event: EventFields) => void): (progress: VerifyProgress) => void {
  let sinceMs = 0;
  return (progress) => {
    const step = { ...VERIFY, time: new Date().toISOString() };
    if (progress.type === 'started') {
      sinceMs = Date.now();
      accept({ type: 'step.started', ...step });
    } else if (progress.type === 'checking')
      accept({ type: 'action.started', ...step, action: 0, what: progress.what, ...VERIFY_TIMES });
    else accept({ type: 'step.finished', ...step, durationMs: Date.now() - sinceMs });
  };
}

/** Records the running steps. After a request to stop, kubewright waits for them. */
function note(running: Map<string, string>, event: EventFields): void {
  if (event.type === 'step.started') running.set(event.step, `${event.node ?? ''} ${event.title}`.trim());
  if (event.type === 'step.finished' || event.type === 'step.failed') running.delete(event.step);
}

/** Reports the effect of each request to stop. */
function tellOfStops(
  { signal, hardSignal }: Interruption,
  {
    tell,
    running,
    again,
  }: { readonly tell: (line: string) => void; readonly running: ReadonlyMap<string, string>; readonly again: string },
): () => void {
  const first = (): void => {
    if (hardSignal.aborted) return;
    tell(
      running.size === 0
        ? 'stopping: no step is running'
        : `stopping: waiting for ${[...running.values()].join(', ')}. To end kubewright now, press Ctrl-C again: running steps finish on their nodes`,
    );
  };
  const second = (): void => tell(`ended: running steps finish on their nodes. To continue, run ${again}`);
  signal.addEventListener('abort', first);
  hardSignal.addEventListener('abort', second);
  return () => {
    signal.removeEventListener('abort', first);
    hardSignal.removeEventListener('abort', second);
  };
}
