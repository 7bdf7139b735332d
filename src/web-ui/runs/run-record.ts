import type { EventFields } from '../../contract/event.ts';
import { expectedEnd } from '../../render/progress-state.ts';

type StepEvent = Extract<EventFields, { readonly step: string }>;

interface ActionRecord {
  readonly what: string;
  readonly startMs: number;
  endMs?: number;
  readonly output: string[];
}

export interface StepRecord {
  readonly id: string;
  readonly title: string;
  node?: string;
  state: 'waiting' | 'running' | 'succeeded' | 'failed' | 'skipped';
  /** Its first event on its node. It may wait at its gates from then on. */
  firstMs: number;
  startMs?: number;
  endMs?: number;
  /** The step whose end let it begin. */
  after: string | undefined;
  /** What it waits for, or why it was skipped. */
  why?: string;
  failure?: Extract<StepEvent, { readonly type: 'step.failed' }>;
  readonly actions: Map<number, ActionRecord>;
}

/**
 * The steps of one run, from the events in its journal.
 * It changes in place, because a large run has hundreds of thousands.
 */
export class RunRecord {
  readonly steps = new Map<string, StepRecord>();
  /** Time of the latest event. */
  lastMs = 0;
  expectedEndMs: number | undefined;
  /** The command may still go on. */
  haveStepsEnded = false;
  #lastEnded: string | undefined;

  add(event: EventFields): void {
    this.lastMs = Date.parse(event.time);
    if (event.type === 'run.started' || event.type === 'step.finished' || event.type === 'step.failed')
      this.expectedEndMs = expectedEnd(event);
    if (event.type === 'run.finished') this.haveStepsEnded = true;
    if (!('step' in event)) return;
    // Journals of earlier versions do not say what a step has waited for. The step that ended last is the best guess.
    const step: StepRecord = this.steps.get(event.step) ?? {
      id: event.step,
      title: event.title,
      state: 'waiting',
      firstMs: this.lastMs,
      after: this.#lastEnded,
      actions: new Map(),
    };
    this.steps.set(step.id, step);
    if (step.node === undefined && event.node !== undefined)
      Object.assign(step, { node: event.node, firstMs: this.lastMs });
    Object.assign(step, changeBy(event, this.lastMs));
    noteAction(step, event, this.lastMs);
    if (event.type === 'step.finished' || event.type === 'step.failed') this.#lastEnded = step.id;
  }

  /** The chain of steps that decided the length of the run, in order. Each one let the next begin. */
  criticalPath(): readonly StepRecord[] {
    const begun = [...this.steps.values()].filter(({ state }) => state !== 'skipped');
    const endOf = ({ endMs }: StepRecord): number => endMs ?? Number.MAX_SAFE_INTEGER;
    const path = new Set<StepRecord>();
    let step = begun.sort((a, b) => endOf(a) - endOf(b)).at(-1);
    for (; step !== undefined && !path.has(step); step = this.steps.get(step.after ?? '')) path.add(step);
    return [...path].reverse();
  }
}

function changeBy(event: StepEvent, ms: number): Partial<StepRecord> {
  if (event.type === 'step.waiting') return { why: event.why };
  if (event.type === 'step.started')
    return { state: 'running', startMs: ms, ...(event.after !== undefined && { after: event.after }) };
  if (event.type === 'step.finished') return { state: 'succeeded', endMs: ms };
  if (event.type === 'step.failed') return { state: 'failed', endMs: ms, failure: event };
  return event.type === 'step.skipped' ? { state: 'skipped', endMs: ms, why: event.because } : {};
}

function noteAction({ actions }: StepRecord, event: StepEvent, ms: number): void {
  if (!('action' in event)) return;
  const action = actions.get(event.action) ?? {
    what: (event.type === 'action.started' && event.what) || `action ${event.action + 1}`,
    startMs: ms,
    output: [],
  };
  actions.set(event.action, action);
  if (event.type === 'action.output') action.output.push(event.line);
  if (event.type === 'action.finished') action.endMs = ms;
}
