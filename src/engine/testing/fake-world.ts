import { AppError } from '../../errors/app-error.ts';
import { toHostId, type HostId, type SlotId, type Step } from '../../plan/plan.ts';
import type { ActionEvent, Lock, Outputs, Ports, GateVerdict } from '../ports.ts';
import type { VirtualClock } from '../virtual-clock.ts';

/** An action of the fake world: its duration, output and result. */
export interface FakeAction {
  readonly takesMs: number;
  readonly fails?: boolean;
  readonly says?: (outputs: Outputs) => readonly string[];
  readonly provides?: Readonly<Record<string, string>>;
}

/** Opens at a given time, or never. `refuses`: it refuses the step at once. */
export interface FakeGate {
  readonly opensAtMs: number;
  readonly deadlineMs: number;
  readonly refuses?: boolean;
}

export type FakeStep = Step<FakeAction, FakeGate>;

/** An event that the world itself observed, independent of the engine's events. */
export interface Seen {
  readonly what: 'began' | 'ended' | 'failed';
  readonly step: string;
  readonly hostId: HostId;
  readonly atMs: number;
}

/** Implements the engine's ports on a virtual clock, and records how the engine used them. */
export class FakeWorld {
  readonly seen: Seen[] = [];
  readonly locked: (readonly HostId[])[] = [];
  readonly provided: Uint8Array[] = [];
  released = 0;
  picks = 0;
  readonly lost = new AbortController();
  readonly clock: VirtualClock;
  readonly pools: Readonly<Record<string, readonly string[]>>;

  constructor(clock: VirtualClock, pools: Readonly<Record<string, readonly string[]>> = {}) {
    this.clock = clock;
    this.pools = pools;
  }

  ports(): Ports<FakeAction, FakeGate> {
    return {
      pick: (pool, signal, busy) => this.#pick(pool, signal, busy),
      hostsOf: (pool) => (this.pools[pool] ?? []).map(toHostId),
      run: (hostId, step, { outputs, signal }) => this.#run({ hostId, step, outputs, signal }),
      judge: (gate) => Promise.resolve(this.#judge(gate)),
      lock: (hostIds) => Promise.resolve(this.#lock(hostIds)),
    };
  }

  async #pick(pool: string, signal: AbortSignal, busy: ReadonlySet<HostId>): Promise<HostId> {
    this.picks += 1;
    await this.clock.sleep(1, signal);
    const hostIds = (this.pools[pool] ?? []).map(toHostId);
    const hostId = hostIds.find((each) => !busy.has(each)) ?? hostIds[0];
    if (hostId === undefined) throw new AppError('cluster-unreachable', `no host of ${pool} can serve`);
    return hostId;
  }

  async *#run(job: {
    readonly hostId: HostId;
    readonly step: FakeStep;
    readonly outputs: Outputs;
    readonly signal: AbortSignal;
  }): AsyncIterable<ActionEvent> {
    const { hostId, step } = job;
    this.#note('began', step.id, hostId);
    for (const [index, { action }] of step.actions.entries()) {
      yield { type: 'action.started', index };
      await this.clock.sleep(action.takesMs, new AbortController().signal);
      for (const line of action.says?.(job.outputs) ?? []) yield { type: 'action.output', index, line };
      if (action.fails) {
        this.#note('failed', step.id, hostId);
        throw new AppError('step-failed', `action ${index} of ${step.id} failed`, {
          details: action.says?.(job.outputs) ?? [],
        });
      }
      yield* this.#provide(action);
      yield { type: 'action.finished', index };
    }
    this.#note('ended', step.id, hostId);
  }

  *#provide(action: FakeAction): Iterable<ActionEvent> {
    for (const [slot, text] of Object.entries(action.provides ?? {})) {
      const bytes = new TextEncoder().encode(text);
      this.provided.push(bytes);
      yield { type: 'slot.provided', slot: slot as SlotId, bytes };
    }
  }

  #judge(gate: FakeGate): GateVerdict {
    if (gate.refuses)
      return { open: false, why: 'quorum would be lost', details: ['2 of 3 members left'], mayOpen: false };
    if (this.clock.now() >= gate.opensAtMs) return { open: true };
    return { open: false, why: 'not yet open', details: [], mayOpen: true };
  }

  #lock(hostIds: readonly HostId[]): Lock {
    this.locked.push(hostIds);
    const release = (): Promise<void> => {
      this.released += 1;
      return Promise.resolve();
    };
    return { fence: { runId: 'run-1', token: 1 }, lost: this.lost.signal, [Symbol.asyncDispose]: release };
  }

  #note(what: Seen['what'], step: string, hostId: HostId): void {
    this.seen.push({ what, step, hostId, atMs: this.clock.now() });
  }
}

/** A step with one action on one host. Tests set only the fields that matter to them. */
export function fakeStep(id: string, fields: Partial<FakeStep> & { readonly hostId?: string } = {}): FakeStep {
  const { hostId = 'n-1', ...rest } = fields;
  const action: FakeAction = { takesMs: 1000 };
  return {
    id,
    title: `Do ${id}`,
    why: 'it is not done',
    on: { hostId: toHostId(hostId) },
    needs: [],
    provides: [],
    gates: [],
    actions: [{ role: 'goal', action }],
    ...rest,
  };
}
