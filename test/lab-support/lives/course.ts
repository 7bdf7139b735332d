import type { Draw } from './draw.ts';
import type { Life, Operation, State } from './operation.ts';

const KINDS = ['kill', 'power cut', 'partition'] as const;
const LONGEST_DELAY_MS = 8000;

export interface Interruption {
  readonly kind: (typeof KINDS)[number];
  /** The part of the plan's steps that starts before it. */
  readonly progress: number;
  /** Time after the start of the step. It comes earlier if the step ends. */
  readonly delayMs: number;
}

/** One place in the course of a life. */
export interface Visit {
  readonly operation: Operation;
  readonly interruption: Interruption | undefined;
}

/** The operations of a life in the order of this seed. A third of those that change something is interrupted. */
export function courseOf(life: Life, draw: Draw): readonly Visit[] {
  const operations = orderOf(life, draw);
  const candidates = operations.filter(({ isInterruptible }) => isInterruptible !== false);
  const shuffled = draw.shuffled('interrupt', candidates);
  const required = (life.interrupts ?? []).map((group) => shuffled.find((operation) => group.includes(operation))!);
  const interrupted = [...new Set([...required, ...shuffled])].slice(0, Math.ceil(candidates.length / 3));
  const firstKind = KINDS.indexOf(draw.one('first kind', KINDS));
  return operations.map((operation) => {
    const [place, own] = [interrupted.indexOf(operation), draw.about(operation.name)];
    const interruption = {
      kind: KINDS[(firstKind + place) % KINDS.length]!,
      progress: own.fraction('progress'),
      delayMs: Math.floor(own.fraction('delay') * LONGEST_DELAY_MS),
    };
    return { operation, interruption: place < 0 ? undefined : interruption };
  });
}

function orderOf({ name, stages }: Life, draw: Draw): readonly Operation[] {
  const done: Operation[] = [];
  let state: State = 'bare';
  const isPossible = (operation: Operation): boolean =>
    !done.includes(operation) &&
    (operation.needs ?? 'running') === state &&
    (operation.after ?? []).every((other) => done.includes(other));
  for (const stage of stages) {
    const shuffled = draw.shuffled('order', stage);
    while (stage.some((operation) => !done.includes(operation))) {
      const next = shuffled.find(isPossible);
      if (next === undefined) throw new Error(`the life ${name} has no operation to follow "${done.at(-1)?.name}"`);
      done.push(next);
      state = next.leaves ?? 'running';
    }
  }
  return done;
}
