import type { Action, ActionByKind, ActionKind } from './action.ts';
import type { ProbeRequest } from '../facts/probe-request.ts';
import type { View } from '../facts/snapshot.ts';
import type { ApiWrite, RejectionCause } from '../facts/writes/api-write.ts';
import type { Reading } from '../plan/fact.ts';
import type { Disruption } from './disruption.ts';
import type {
  ActionDetails,
  ActionScript,
  BlobRef,
  Duration,
  Kind,
  MeansKind,
  Progress,
  ProvidedSlot,
  Subject,
} from './kind.ts';
import { registry } from './registry.ts';
import type { Effects, NodeEffect, Overwrite, WriteContext } from './effects.ts';
import type { Planned } from '../plan/plan.ts';
import { dryRunsOf } from './writes/dry-runs.ts';

/** The registry with each kind under the name that its actions have. Another name does not compile. */
const kinds: { readonly [K in ActionKind]: AnyKind<ActionByKind[K]> } = registry;

type AnyKind<A> = MeansKind<A> & Partial<Kind<A>>;

const NO_EFFECTS: Effects<Action> = {};

export const actionKinds = Object.keys(kinds) as readonly ActionKind[];

/** The functions of an action's kind, bound to it. */
export function kindOf<K extends ActionKind>(action: ActionByKind[K] & { readonly kind: K }): BoundKind {
  const kind: AnyKind<ActionByKind[K]> = kinds[action.kind];
  return new BoundKind(kind as AnyKind<Action>, action);
}

/** What these actions do to nodes, in their order. */
export const nodeEffectsOf = (actions: readonly Planned<Action>[]): readonly NodeEffect[] =>
  actions.flatMap(({ action }) => kindOf(action).nodes());

/** `Kind` with the action filled in. It creates no closures, because plans bind hundreds of thousands of actions. */
export class BoundKind {
  readonly #kind: AnyKind<Action>;
  readonly #effects: Effects<Action>;
  readonly #action: Action;

  constructor(kind: AnyKind<Action>, action: Action) {
    this.#kind = kind;
    this.#effects = kind.effects === 'none' ? NO_EFFECTS : kind.effects;
    this.#action = action;
  }

  words(): string {
    return this.#kind.words(this.#action);
  }

  details(): ActionDetails {
    return this.#kind.details(this.#action);
  }

  probes(): readonly ProbeRequest[] {
    return this.#kind.probes?.(this.#action) ?? [];
  }

  progress(reading: Reading<View>): Progress {
    return this.#kind.progress?.(this.#action, reading) ?? 'absent';
  }

  script(): ActionScript & Required<Pick<ActionScript, 'inputs'>> {
    return { inputs: [], ...this.#kind.script(this.#action) };
  }

  subject(): Subject | undefined {
    return this.#kind.subject?.(this.#action);
  }

  lasts(): Duration {
    return this.#kind.lasts?.(this.#action) ?? {};
  }

  blobs(): readonly BlobRef[] {
    return this.#kind.blobs?.(this.#action) ?? [];
  }

  provides(): readonly ProvidedSlot[] {
    return this.#kind.provides?.(this.#action) ?? [];
  }

  advice(): string | undefined {
    return this.#kind.advice?.(this.#action);
  }

  nodes(): readonly NodeEffect[] {
    return this.#effects.nodes?.(this.#action) ?? [];
  }

  restarts(): readonly string[] {
    return this.#effects.restarts?.(this.#action) ?? [];
  }

  overwrites(): readonly Overwrite[] {
    return this.#effects.overwrites?.(this.#action) ?? [];
  }

  disrupts(): readonly Disruption[] {
    return this.#effects.disrupts?.(this.#action) ?? [];
  }

  members(): number {
    return this.#effects.members?.(this.#action) ?? 0;
  }

  interrupts(): Effects<Action>['interrupts'] {
    return this.#effects.interrupts;
  }

  writes(context: WriteContext): readonly ApiWrite[] {
    const { writes } = this.#effects;
    return writes === undefined ? [] : dryRunsOf(writes(this.#action), context);
  }

  cures(context: WriteContext): readonly RejectionCause[] {
    return this.#effects.cures?.(this.#action, context) ?? [];
  }

  admitsPods(): boolean {
    return this.#effects.admitsPods === true;
  }

  rewritesPodsOf(): readonly string[] {
    return this.#effects.rewritesPodsOf?.(this.#action) ?? [];
  }

  newImagesOf(): readonly string[] {
    return this.#effects.newImagesOf?.(this.#action) ?? [];
  }

  cutsOff(): readonly string[] {
    return this.#effects.cutsOff?.(this.#action) ?? [];
  }

  rewritesSecrets(): string | undefined {
    return this.#effects.rewritesSecrets?.(this.#action);
  }

  onlyWaits(): boolean {
    return this.#effects.onlyWaits === true;
  }

  predict(view: View): View {
    return this.#kind.predict?.(this.#action, view) ?? view;
  }
}
