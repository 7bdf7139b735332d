import type { Action } from '../../actions/action.ts';
import { abortable } from '../../engine/abortable.ts';
import type { Clock } from '../../engine/clock.ts';
import type { ActionEvent, Ports } from '../../engine/ports.ts';
import { AppError } from '../../errors/app-error.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { Gate } from '../../planners/board/step-types.ts';
import { OWN_WORDS } from '../../util/own-words.ts';

interface Deadline {
  readonly node: string;
  readonly limitMs: number;
  readonly untilMs: number;
}

/**
 * One deadline for all waits after the reboot of a node: for its machine, its kubelet, its API server and its network
 * pods. It starts with the gate `rebooted`, and covers every step that has a gate about that node.
 * A script cannot keep it, because only the workstation knows how long the machine was down.
 */
export class ReturnDeadlines {
  readonly #clock: Clock;
  readonly #ofNodes = new Map<string, Deadline>();
  readonly #leftAtStart = new Map<Gate, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The same ports. A step fails with `step-failed` at its deadline. Its script only waits, and ends with the run. */
  around(ports: Ports<Action, Gate>): Ports<Action, Gate> {
    return {
      ...ports,
      judge: (gate, signal) => {
        this.#note(gate);
        return ports.judge(gate, signal);
      },
      run: (hostId, step, given) => {
        const run: RunStep = (signal) => ports.run(hostId, step, { ...given, signal });
        const [deadline] = step.gates.flatMap((gate) => this.#of(gate) ?? []);
        return deadline === undefined ? run(given.signal) : this.#until(deadline, given.signal, run);
      },
    };
  }

  #note(gate: Gate): void {
    const [nowMs, limitMs] = [this.#clock.now(), scaled(gate.deadlineMs)];
    if (gate.gate === 'rebooted' && !this.#ofNodes.has(gate.node))
      this.#ofNodes.set(gate.node, { node: gate.node, limitMs, untilMs: nowMs + limitMs });
    const deadline = this.#of(gate);
    if (deadline !== undefined && !this.#leftAtStart.has(gate)) this.#leftAtStart.set(gate, deadline.untilMs - nowMs);
  }

  /** How long the gate may stay closed. */
  limitMs(gate: Gate): number {
    return Math.min(scaled(gate.deadlineMs), this.#leftAtStart.get(gate) ?? Infinity);
  }

  #of(gate: Gate): Deadline | undefined {
    return gate.gate === 'rebooted' || gate.gate === 'identity' ? this.#ofNodes.get(gate.node) : undefined;
  }

  async *#until(deadline: Deadline, signal: AbortSignal, run: RunStep): AsyncGenerator<ActionEvent> {
    const over = new AbortController();
    void this.#clock.sleep(Math.max(0, deadline.untilMs - this.#clock.now()), over.signal).then(() => over.abort());
    const events = run(AbortSignal.any([signal, over.signal]))[Symbol.asyncIterator]();
    let awaited: readonly string[] = [];
    try {
      for (;;) {
        const next = await abortable(events.next(), over.signal, () => tooLate(deadline, awaited));
        if (next.done) return;
        const event = next.value;
        if (event.type === 'action.started') awaited = event.what === undefined ? [] : [event.what];
        if (event.type === 'action.output') awaited = [...awaited.slice(0, 1), event.line.replace(OWN_WORDS, '')];
        yield event;
      }
    } finally {
      over.abort();
    }
  }
}

type RunStep = (signal: AbortSignal) => AsyncIterable<ActionEvent>;

function tooLate({ node, limitMs }: Deadline, details: readonly string[]): AppError {
  const minutes = Math.round(limitMs / 60_000);
  return new AppError('step-failed', `${node} does not work again after its reboot (waited ${minutes} min)`, {
    retry: 'safe',
    details,
    hint: `fix the cause on ${node}, or pass a longer --timeout. Then run the command again`,
  });
}
