import * as fc from 'fast-check';
import { just, maybe, weighted } from './any-history.ts';

/** A place in the file's list of workers. The list starts again after its end. */
type Place = number;

/** The owner edits the file and applies it. After a refusal, the owner takes the edit back. */
export type Edit =
  | { readonly is: 'issuer' | 'audiences' | 'etcd patch' | 'join' }
  /** `isTried`: with `--until` for the first worker. */
  | { readonly is: 'kubelet setting'; readonly isTried?: boolean }
  /** Memory for the API servers, or for the system of each node. The large amounts leave the database no room. */
  | { readonly is: 'request' | 'reservation'; readonly size: 'small' | 'large' }
  | { readonly is: 'upgrade'; readonly by: 'patch' | 'minor' }
  /** With `--allow remove`, and with `--dead` if the worker is off. */
  | { readonly is: 'remove'; readonly worker: Place };

export type Operation =
  | Edit
  | { readonly is: 'retry' }
  | { readonly is: 'reboot'; readonly worker: Place }
  | { readonly is: 'rotate'; readonly what: 'ca' | 'sa-key' | 'encryption-key' }
  /** Takes a backup, and restores it on the same machines. `dies`: this worker does so when its join starts. */
  | { readonly is: 'restore'; readonly dies?: Place | undefined }
  /** A colleague applies the file as it was some edits ago, and runs `rotate ca` if a refusal advises that. */
  | { readonly is: 'older file'; readonly age: number };

/** What happens without kubewright. */
export type Happening =
  /** A new workload needs `sysctls`. The other values have no effect on pods. */
  | { readonly is: 'hand edit'; readonly of: 'sysctls' | 'kubelet'; readonly worker: Place }
  | { readonly is: 'hand edit'; readonly of: 'flag' | 'variable' }
  /** A webhook for pods. Unless it exempts its namespace, it must admit its own next pod. */
  | { readonly is: 'webhook'; readonly replicas: 1 | 2; readonly isExempt?: boolean; readonly hasBudget?: boolean }
  /** A namespace gets the level `baseline` after a privileged workload has started there. */
  | { readonly is: 'pod security' }
  | { readonly is: 'dies'; readonly worker: Place }
  /** A person starts the workers that are off, and takes the level back. */
  | { readonly is: 'fix' };

/** `killedAt`: the process is killed when this many steps have started or ended. The user then runs it again. */
export type WorkloadEvent = Happening | (Operation & { readonly killedAt?: number | undefined });

/** It starts with two workers, a shop on them, and a database on the control planes. Both have a budget. */
export interface WorkloadHistory {
  readonly controlPlanes: 1 | 3;
  /** `maxUnavailable` of `spec.rollout.workers`. */
  readonly limit?: number | undefined;
  readonly events: readonly WorkloadEvent[];
}

const worker = fc.nat({ max: 2 });
const size = fc.constantFrom('small', 'large');

const killing = (event: fc.Arbitrary<Operation>): fc.Arbitrary<WorkloadEvent> =>
  fc
    .tuple(event, weighted([5, just({})], [1, fc.record({ killedAt: fc.integer({ min: 1, max: 12 }) })]))
    .map(([each, how]) => ({ ...each, ...how }));
const sometimes = (event: fc.Arbitrary<WorkloadEvent>, freq?: number) => maybe<WorkloadEvent>(event, freq);

const upgrade = fc.record({ is: just('upgrade'), by: fc.constantFrom('patch', 'minor', 'minor') });
const setting = weighted<Operation>(
  [2, fc.record({ is: fc.constantFrom('issuer', 'audiences', 'etcd patch', 'kubelet setting') })],
  [2, fc.record({ is: fc.constantFrom('request', 'request', 'reservation'), size })],
);
const rotation = fc.record({ is: just('rotate'), what: fc.constantFrom('ca', 'ca', 'sa-key', 'encryption-key') });
const movesPods = weighted<Operation>(
  [2, upgrade],
  [2, fc.record({ is: fc.constantFrom('remove', 'reboot'), worker })],
  [1, fc.record({ is: just('restore'), dies: fc.option(worker, { nil: undefined, freq: 3 }) })],
);
const operation = killing(weighted<Operation>([4, setting], [2, movesPods], [1, rotation], [1, just({ is: 'join' })]));

const handEdit = weighted<WorkloadEvent>(
  [2, fc.record({ is: just('hand edit'), of: fc.constantFrom('sysctls', 'kubelet'), worker })],
  [1, fc.record({ is: just('hand edit'), of: fc.constantFrom('flag', 'variable') })],
);
const policy = weighted<WorkloadEvent>(
  [
    2,
    fc.record({
      is: just('webhook'),
      replicas: fc.constantFrom(1, 2, 2),
      isExempt: fc.boolean(),
      hasBudget: fc.constantFrom(false, false, true),
    }),
  ],
  [1, just({ is: 'pod security' })],
);
const death = fc.record({ is: just('dies'), worker: fc.constantFrom(0, 0, 0, 1, 2) });
const older = fc.record({ is: just('older file'), age: fc.constantFrom(1, 1, 1, 2) });
const sequel = weighted<Operation>([3, just({ is: 'join' })], [1, just({ is: 'retry' })], [1, older]);

/** Events in any order would seldom meet the operation for which they matter. */
const episode = weighted<readonly (WorkloadEvent | undefined)[]>(
  [3, fc.tuple(policy, killing(movesPods))],
  [2, fc.tuple(handEdit, fc.oneof(upgrade, operation))],
  [
    2,
    fc.tuple(
      killing(weighted<Operation>([2, rotation], [1, just({ is: 'etcd patch' })], [1, setting], [1, upgrade])),
      older,
    ),
  ],
  [1, fc.tuple(just({ is: 'kubelet setting', isTried: true }), sometimes(death, 4), sequel)],
  [4, fc.tuple(operation, weighted<WorkloadEvent | undefined>([3, just(undefined)], [1, death]), sometimes(sequel))],
);

export const anyWorkloadHistory: fc.Arbitrary<WorkloadHistory> = fc.record({
  controlPlanes: fc.constantFrom(1, 1, 3),
  limit: fc.constantFrom(undefined, 2),
  events: fc
    .array(fc.tuple(episode, sometimes(just({ is: 'fix' }), 3)), { minLength: 3, maxLength: 4 })
    .map((episodes) => episodes.flat(2).filter((event) => event !== undefined)),
});
