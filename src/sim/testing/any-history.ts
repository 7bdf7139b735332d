import * as fc from 'fast-check';

export const WORKERS = ['w-1', 'w-2', 'w-3', 'w-4'] as const;
export type Worker = (typeof WORKERS)[number];
/** The workers of the pool `edge`, if the cluster has it. */
export const EDGE: readonly Worker[] = ['w-3', 'w-4'];

/** The parts of a cluster file that histories change. */
export type Key = 'kubelet setting' | 'drained setting' | 'sysctl' | 'runtime' | 'version';

/** What a bad value does to each worker that has it. Control planes work with every value. */
export interface Harm {
  /** The checks of the step can see this. */
  readonly atOnce?: 'no pod starts' | 'crash loop' | 'unreachable';
  /** This starts when time passes. */
  readonly later?: 'crash loop' | 'unreachable';
  /** Only the workers of the pool suffer, if there is one. */
  readonly isOfEdge?: boolean;
}

/** How a user runs `apply`. */
export interface Run {
  readonly until?: Worker | undefined;
  /** The process is killed when this many steps of workers have started or ended. */
  readonly killedAt?: number | undefined;
}

/** `canary`: the worker that a bad value has reached last. */
export type Target = Worker | 'canary';

export type HistoryEvent =
  | ({ readonly is: 'change'; readonly key: Exclude<Key, 'version'>; readonly harm?: Harm | undefined } & Run)
  | ({ readonly is: 'upgrade'; readonly by: 'patch' | 'minor'; readonly harm?: Harm | undefined } & Run)
  /** Takes the last change or upgrade back. The latter is a rollback. */
  | ({ readonly is: 'revert' } & Run)
  | ({ readonly is: 'retry' } & Run)
  /** A retry with the flags `--allow failed-change` and `--allow unavailable` that the last run has printed. */
  | { readonly is: 'allow' }
  /** A colleague applies the file as it was some edits ago, without any `--allow`. */
  | { readonly is: 'older file'; readonly age: number }
  /** Begins or ends a hold. */
  | { readonly is: 'hold'; readonly node: Target }
  /** A fault that has nothing to do with the file. */
  | { readonly is: 'break'; readonly node: Target; readonly how: 'crash loop' | 'unreachable' | 'cordon' }
  /** A person ends all faults of `break`, and starts the machines that are off. */
  | { readonly is: 'fix' }
  | { readonly is: 'time passes' };

export interface History {
  readonly controlPlanes: 1 | 3;
  /** `maxUnavailable` of `spec.rollout.workers`. */
  readonly limit?: number | undefined;
  /** Without it, there is no pool. */
  readonly edge?: { readonly maxUnavailable?: number } | undefined;
  readonly events: readonly HistoryEvent[];
}

export const weighted = <T>(...choices: readonly (readonly [number, fc.Arbitrary<T>])[]): fc.Arbitrary<T> =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));
export const just = <const T>(value: T): fc.Arbitrary<T> => fc.constant(value);

const worker = fc.constantFrom(...WORKERS);
const target = fc.oneof(just('canary'), worker);
const run = weighted<Run>(
  [4, just({})],
  [1, fc.record({ until: worker })],
  [1, fc.record({ killedAt: fc.integer({ min: 1, max: 8 }) })],
);
const withRun = <T extends object>(event: fc.Arbitrary<T>, how = run): fc.Arbitrary<T & Run> =>
  fc.tuple(event, how).map(([each, flags]) => ({ ...each, ...flags }));

const edit = weighted<Extract<HistoryEvent, { is: 'change' | 'upgrade' }>>(
  [
    3,
    fc.record({ is: just('change'), key: fc.constantFrom('kubelet setting', 'drained setting', 'sysctl', 'runtime') }),
  ],
  [2, fc.record({ is: just('upgrade'), by: fc.constantFrom('patch', 'minor', 'minor') })],
);

const harming = (...harms: readonly Harm[]): fc.Arbitrary<HistoryEvent> =>
  fc
    .tuple(edit, fc.constantFrom(...harms), fc.constantFrom({}, {}, {}, { isOfEdge: true }))
    .map(([event, harm, where]) => ({ ...event, harm: { ...harm, ...where } }));

const failsItsChecks = harming(
  { atOnce: 'no pod starts' },
  { atOnce: 'no pod starts', later: 'crash loop' },
  { atOnce: 'crash loop' },
  { atOnce: 'unreachable' },
);
const passesItsChecks = harming({ later: 'crash loop' }, { later: 'unreachable' });

const change = weighted<HistoryEvent>(
  [2, withRun(edit)],
  [4, withRun(failsItsChecks)],
  // Without --until, it would reach every worker before anybody can know.
  [3, withRun(passesItsChecks, weighted<Run>([3, fc.record({ until: worker })], [1, run]))],
);
const happening = weighted<HistoryEvent>(
  [3, fc.record({ is: just('hold'), node: target })],
  [3, fc.record({ is: just('break'), node: target, how: fc.constantFrom('crash loop', 'unreachable', 'cordon') })],
  [2, just({ is: 'fix' })],
);
const retry = withRun(just({ is: 'retry' }));
const another = weighted<HistoryEvent>(
  [1, retry],
  [3, just({ is: 'allow' })],
  [2, fc.record({ is: just('older file'), age: fc.integer({ min: 1, max: 3 }) })],
);
export const maybe = <Event = HistoryEvent>(
  event: fc.Arbitrary<NoInfer<Event>>,
  freq = 2,
): fc.Arbitrary<Event | undefined> => fc.option(event, { nil: undefined, freq });

/** Events in any order would seldom meet a rollout that has stopped halfway. */
const episode = fc.tuple(
  maybe(happening),
  change,
  maybe(just({ is: 'time passes' }), 5),
  maybe(happening),
  maybe(retry, 5),
  maybe(another, 3),
  maybe(withRun(just({ is: 'revert' })), 3),
);

const FEWEST_EVENTS = 8;

export const anyHistory: fc.Arbitrary<History> = fc.record({
  controlPlanes: fc.constantFrom(1, 1, 1, 3),
  limit: fc.constantFrom(undefined, 1, 1, 2),
  edge: fc.constantFrom(undefined, {}, { maxUnavailable: 1 }),
  events: fc
    .array(episode, { minLength: 2, maxLength: 3 })
    .map((episodes) => episodes.flat().filter((event) => event !== undefined))
    .filter(({ length }) => length >= FEWEST_EVENTS),
});
