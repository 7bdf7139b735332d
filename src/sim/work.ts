import { inputName, inputsOf } from '../actions/kind.ts';
import type { Content, Slot } from '../plan/plan.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** An action that runs on a machine. */
export interface Work {
  readonly world: SimWorld;
  readonly machine: SimMachine;
  /** Texts and slots, by the names that scripts use for them. */
  readonly inputs: ReadonlyMap<string, Uint8Array>;
  readonly provide: (slot: Slot, text: string) => void;
  /** Lets time pass. The power may fail meanwhile, and then nothing after it happens. */
  readonly pause: () => Promise<void>;
}

/** Ends a script with this exit code. */
export class ScriptFailed extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** The effect of an action. It throws `ScriptFailed` if the action's script would fail. */
export type Effect<A> = (action: A, work: Work) => void | Promise<void>;

/** The text of a content, as the script gets it. */
export function textOf(content: Content, { inputs }: Pick<Work, 'inputs'>): string {
  return inputsOf(content)
    .map((input) => Buffer.from(inputs.get(inputName(input)) ?? []).toString('utf8'))
    .join('');
}
