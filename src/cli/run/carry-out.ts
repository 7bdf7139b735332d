import type { Verification } from '../../app/deploy/verify-applied.ts';
import type { ApplyOutcome } from '../../app/run/apply-cluster.ts';
import type { Fleet } from '../../app/look/observe-fleet.ts';
import type { RunnablePlan } from '../../app/plans/runnable-plan.ts';
import type { EventFields } from '../../contract/event.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { showProgress } from '../../render/progress.ts';
import { findingsOf, showCheck } from '../deploy/show-check.ts';
import type { CliContext, Interruption } from '../context.ts';
import { exitWith } from '../context.ts';
import type { TakeOverFlag } from '../flags/flags.ts';
import { say } from '../terminal.ts';

/** Asks the user whether to run a plan. Throws `usage` if no one can answer. `hint` says how to continue in that case. */
export async function isAgreed({ terminal, ask }: CliContext, { command, hint }: { readonly command: string; readonly hint: string }): Promise<boolean> {
  if (terminal.canAsk && terminal.format === 'text') return ask('Run this plan?');
  throw new AppError('usage', `${command} needs your confirmation before it changes machines, and cannot ask for it here`, { hint });
}

/** Reports that nothing was changed, and sets the exit code. `ended`: a run whose locks `--take-over` has already taken. */
export function leaveAll(context: CliContext, ended?: string): void {
  context.terminal.stdout.write(
    ended === undefined ? 'nothing was changed\n' : `nothing was changed, but run ${ended} was ended. The next kubewright apply continues from there\n`,
  );
  exitWith(context, exitCodes.interrupted);
}

/** Flags that matter together with `--take-over`. */
interface TakeOverWish extends TakeOverFlag {
  readonly yes?: boolean;
  /** The flag that prevents all changes, if it was given. */
  readonly onlyLooks?: string | undefined;
}

/**
 * Whether to end another run, which may be active, at once. Asks the user unless `--yes` is given. Throws `usage` if no one can answer, or if the command
 * changes nothing.
 */
export async function isTakeOverAgreed({ terminal, ask }: CliContext, { takeOver, yes, onlyLooks }: TakeOverWish): Promise<boolean> {
  if (takeOver === undefined) return true;
  if (onlyLooks !== undefined) throw new AppError('usage', `--take-over ends another run, but ${onlyLooks} changes nothing`, { hint: 'remove one of the two flags' });
  if (yes === true) return true;
  if (terminal.canAsk && terminal.format === 'text') return ask(`End run ${takeOver} now? It stays ended even if you decline the plan.`);
  throw new AppError('usage', '--take-over ends another run at once. It needs your confirmation, and cannot ask for it here', { hint: 'add --yes' });
}

/** A plan, its machines, and the command that continues if the run stops early. */
export interface ToCarryOut {
  readonly planned: RunnablePlan;
  readonly fleet: Fleet;
  readonly again: string;
  /** The command without its flags. */
  readonly command: string;
  /** Checks the cluster after a successful run. Undefined if there is nothing to check. `onProgress` receives one line per activity. */
  readonly check?: ((onProgress: (line: string) => void) => Promise<Verification>) | undefined;
}

export interface CarriedOut extends ApplyOutcome {
  readonly verification?: Verification;
}

/** Runs a plan and shows its progress. */
export async function carryOut(context: CliContext, { planned, fleet, again, command, check }: ToCarryOut): Promise<CarriedOut> {
  const { terminal, verbs, interruption } = context;
  const { applyCluster } = await verbs.apply();
  const progress = showProgress({ stream: terminal.stdout, format: terminal.format, env: terminal.env });
  const running = new Map<string, string>();
  let end: Extract<EventFields, { readonly type: 'run.finished' }> | undefined;
  let verification: Verification | undefined;
  const show = (event: EventFields): void => {
    // A run without steps ends with its own message.
    if (terminal.format === 'json' || planned.json.steps.length > 0) progress.accept(event);
  };
  const emit = (event: EventFields): void => {
    note(running, event);
    // Shown last, together with the results of the checks.
    if (event.type === 'run.finished' && check !== undefined) end = event;
    else show(event);
  };
  const tell = (line: string): void => (terminal.format === 'json' ? say(terminal, line) : progress.say(line));
  const stopTelling = tellOfStops(interruption, { tell, running, again });
  try {
    const outcome = await applyCluster(planned, { fleet, command, signal: interruption.signal, hardSignal: interruption.hardSignal, emit, onWarning: tell, onProgress: tell });
    if (check === undefined || outcome.result !== 'succeeded' || outcome.stepsRun === 0) return outcome;
    verification = await showCheck(check, terminal.format === 'json' ? () => undefined : (event) => progress.accept(event));
    return { ...outcome, verification, exitCode: outcome.exitCode === exitCodes.ok ? verification.exitCode : outcome.exitCode };
  } finally {
    if (end !== undefined) show({ ...end, ...(verification !== undefined && { verification: findingsOf(verification) }) });
    stopTelling();
    progress.end();
  }
}

/** Records the running steps. After a request to stop, kubewright waits for them. */
function note(running: Map<string, string>, event: EventFields): void {
  if (event.type === 'step.started') running.set(event.step, `${event.node ?? ''} ${event.title}`.trim());
  if (event.type === 'step.finished' || event.type === 'step.failed') running.delete(event.step);
}

/** Reports the effect of each request to stop. */
function tellOfStops(
  { signal, hardSignal }: Interruption,
  { tell, running, again }: { readonly tell: (line: string) => void; readonly running: ReadonlyMap<string, string>; readonly again: string },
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
