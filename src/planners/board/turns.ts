import { toHostId, type HostId } from '../../plan/plan.ts';
import type { DraftBoard } from './draft-board.ts';
import type { Draft, ServingNode } from './step-types.ts';
import { isPlanned, isRefused, present, after, type DraftNeed, type StepHandle, type SomeStep } from './step-handle.ts';

/** Time for the previous control plane to serve again. */
export const TURN_DEADLINE_MS = 120_000;

interface Order {
  /** The first step waits for these. */
  readonly needs?: readonly DraftNeed[];
  /** The control planes that work. Only steps on them may restart etcd or an API server. */
  readonly controlPlanes?: readonly ServingNode[];
  readonly gateDeadlineMs?: number;
}

/**
 * Orders everything that disrupts. Each step waits for the previous one, so none follows one that has failed. A step on
 * a control plane gets the gates for what it takes down, and hands over the virtual address and the leadership of etcd
 * before it restarts what they need (`disruption-guard.ts`).
 */
export class Turns {
  readonly #board: DraftBoard;
  readonly #order: Order;
  #last: readonly StepHandle[] = [];
  #needs: readonly DraftNeed[];

  constructor(board: DraftBoard, order: Order = {}) {
    this.#board = board;
    this.#order = order;
    this.#needs = order.needs ?? [];
  }

  /** Adds a step if it has something to do. Later steps go on without it if it is refused. */
  add(draft: Draft): StepHandle {
    const step = this.#board.add(this.#inTurn(draft));
    return isPlanned(step) || step.state === 'stopped' ? this.#follow(step) : step;
  }

  /** Like `add`, but if the step is refused, the later ones are refused too. */
  require(draft: Draft): StepHandle {
    const step = this.add(draft);
    return isRefused(step) ? this.#follow(step) : step;
  }

  /** Adds a step that has no goal of its own. */
  addMeans(draft: Draft): StepHandle {
    return this.#follow(this.#board.addMeans(this.#inTurn(draft)));
  }

  /** Refuses a step, and with it the later ones. */
  refuse(id: string, hostId: HostId, why: string): StepHandle {
    return this.#follow(this.#board.refuse(id, hostId, why));
  }

  /**
   * Lets the next step wait for steps that another planner has drafted after `needs()`.
   * Does nothing if none of them is planned or refused.
   */
  waitFor(...steps: readonly SomeStep[]): void {
    const open = present(steps).filter((step) => isPlanned(step) || isRefused(step));
    if (open.length > 0) [this.#last, this.#needs] = [open, after(...open)];
  }

  /** Lets the next step wait for these too. They may run together with the earlier ones. */
  alsoWaitFor(...steps: readonly SomeStep[]): void {
    this.#last = [...this.#last, ...present(steps)];
    this.#needs = [...this.#needs, ...after(...steps)];
  }

  /**
   * Drafts the steps of each item in turns of its own.
   * A batch has `atOnce` items with steps, and starts when the previous batch has ended.
   */
  inBatches<T>(items: readonly T[], atOnce: number, plan: (item: T, turns: Turns) => void): void {
    let batch: (readonly StepHandle[])[] = [];
    let needs: readonly DraftNeed[] | undefined;
    for (const item of items) {
      needs ??= this.#board.shared(this.needs());
      const own = new Turns(this.#board, { needs });
      plan(item, own);
      if (own.last().length > 0) batch.push(own.last());
      if (batch.length < atOnce) continue;
      this.waitFor(...batch.flat());
      batch = [];
      needs = undefined;
    }
    this.waitFor(...batch.flat());
  }

  /** The steps that end the turns so far. Empty if there are none. */
  last(): readonly StepHandle[] {
    return this.#last;
  }

  /** What the next step waits for. */
  needs(): readonly DraftNeed[] {
    return this.#needs;
  }

  #follow(step: StepHandle): StepHandle {
    [this.#last, this.#needs] = [[step], after(step)];
    return step;
  }

  #inTurn(draft: Draft): Draft {
    const { controlPlanes = [], gateDeadlineMs = TURN_DEADLINE_MS } = this.#order;
    const own = controlPlanes.find(({ node }) => 'hostId' in draft.on && toHostId(node) === draft.on.hostId);
    const turn = own && { own, others: controlPlanes.filter((other) => other !== own), gateDeadlineMs };
    return { ...draft, needs: [...this.needs(), ...(draft.needs ?? [])], ...(turn !== undefined && { turn }) };
  }
}
