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
  WriteContext,
} from './kind.ts';
import { registry } from './registry.ts';

/** The registry with each kind under the name that its actions have. Another name does not compile. */
const kinds: { readonly [K in ActionKind]: AnyKind<ActionByKind[K]> } = registry;

type AnyKind<A> = MeansKind<A> & Partial<Kind<A>>;

export const actionKinds = Object.keys(kinds) as readonly ActionKind[];

/** The functions of an action's kind, bound to it. */
export function kindOf<K extends ActionKind>(action: ActionByKind[K] & { readonly kind: K }): BoundKind {
  const kind: AnyKind<ActionByKind[K]> = kinds[action.kind];
  return new BoundKind(kind as AnyKind<Action>, action);
}

/** `Kind` with the action filled in. It creates no closures, because plans bind hundreds of thousands of actions. */
export class BoundKind {
  readonly #kind: AnyKind<Action>;
  readonly #action: Action;

  constructor(kind: AnyKind<Action>, action: Action) {
    this.#kind = kind;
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

  disrupts(): readonly Disruption[] {
    return this.#kind.disrupts?.(this.#action) ?? [];
  }

  startsAgain(): readonly string[] {
    return this.#kind.startsAgain?.(this.#action) ?? [];
  }

  advice(): string | undefined {
    return this.#kind.advice?.(this.#action);
  }

  writes(context: WriteContext): readonly ApiWrite[] {
    return this.#kind.writes?.(this.#action, context) ?? [];
  }

  cures(context: WriteContext): readonly RejectionCause[] {
    return this.#kind.cures?.(this.#action, context) ?? [];
  }

  rewritesPodsOf(): readonly string[] {
    return this.#kind.rewritesPodsOf?.(this.#action) ?? [];
  }

  onlyWaits(): boolean {
    return this.#kind.onlyWaits === true;
  }

  pausesService(): boolean {
    return this.#kind.pausesService === true;
  }

  addsEtcdMember(): boolean {
    return this.#kind.addsEtcdMember === true;
  }

  predict(view: View): View {
    return this.#kind.predict?.(this.#action, view) ?? view;
  }
}
