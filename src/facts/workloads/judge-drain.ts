import type { DrainPolicy } from '../../model/rollout.ts';
import { NO_REPLACEMENT, type Concern, type NoPlace } from './concern.ts';
import { allowedBy, countingBudget, judgeEviction, judgeWait } from './evictions.ts';
import { comesHome, type Course } from './homecoming.ts';
import { mayHoldData, SAFE_TO_EVICT } from './host-data.ts';
import type { Placement } from './placement.ts';
import { ignoresCordon } from './selectors.ts';
import { hasEnded, idOf, type Budget, type Pod } from './workload-facts.ts';
import { append, type WorkloadIndex } from './workload-index.ts';
import { SYSTEM_APPS, SYSTEM_LABEL } from '../../model/system-pods.ts';

export interface Drain {
  readonly node: string;
  /**
   * `evicts`: as `kubectl drain`. `releases`: the node is dead, so its pods are deleted whatever their budgets allow.
   */
  readonly how: 'evicts' | 'releases';
  /** Whether the node takes pods again afterwards. */
  readonly returns: boolean;
  /** The node leaves without its disks. */
  readonly losesDisks: boolean;
  /** See `Maintenance`. */
  readonly kubeletFolders?: readonly string[] | undefined;
  readonly course: Course;
  /** See `Eviction`. */
  readonly canWait: boolean;
  readonly keepsSystemPods?: boolean | undefined;
  /** Pods with one of these labels stay, each as `key=value`. */
  readonly keeps?: readonly string[] | undefined;
  readonly policy: DrainPolicy;
  /** How many pods of each budget stay Pending for good after earlier drains. The judgement adds those of this one. */
  readonly spent: Map<Budget, number>;
}

export interface DrainVerdict {
  /** Pods whose replacements start on other nodes. */
  readonly moves: readonly Pod[];
  readonly concerns: readonly Concern[];
  /** Pods that `kubectl drain` evicts only with `--force`. */
  readonly unmanaged: readonly Pod[];
}

export function isKept(
  { labels }: Pod,
  { keepsSystemPods = false, keeps = [] }: Pick<Drain, 'keepsSystemPods' | 'keeps'>,
): boolean {
  if (keepsSystemPods && SYSTEM_APPS.includes(labels[SYSTEM_LABEL] ?? '')) return true;
  return keeps.some((kept) => Object.entries(labels).some(([key, value]) => `${key}=${value}` === kept));
}

const about = (pod: Pod, effect: Concern['effect'], why: string): Concern => ({
  effect,
  object: `pod ${idOf(pod)}`,
  why,
});

/**
 * Judges the pods of a node with the filters of `kubectl drain` (kubectl/pkg/drain/filters.go), the eviction API, and
 * the room on other nodes. Pods that earlier drains have moved here need room and use up budgets. The rest was said of
 * them on their first node.
 */
export function judgeDrain(drain: Drain, index: WorkloadIndex, placement: Placement): DrainVerdict {
  const isOrphan = ({ sort, namespace, controller }: Pod): boolean =>
    sort === 'daemon' && !index.facts.daemonSets.has(`${namespace}/${controller?.name ?? ''}`);
  const pods = index.podsOn(drain.node).filter((pod) => (pod.sort === 'plain' || isOrphan(pod)) && !isKept(pod, drain));
  const running = pods.filter((pod) => !hasEnded(pod));
  const unmanaged = running.filter((pod) => pod.controller === undefined || isOrphan(pod));
  const live = running.filter(({ deleted }) => deleted === undefined);
  // The largest first, as people pack.
  const replaced = live
    .filter((pod) => !unmanaged.includes(pod))
    .toSorted((a, b) => (b.requests['memory'] ?? 0) - (a.requests['memory'] ?? 0));
  // A pod that tolerates the cordon can always start on its own node.
  const leaving = replaced.filter((pod) => !drain.returns || !ignoresCordon(pod));
  const homeless = new Map(
    leaving.flatMap((pod) =>
      [placement.place(pod)].flatMap((noPlace) => (noPlace === undefined ? [] : [[pod, noPlace] as const])),
    ),
  );
  const blocked = drain.how === 'evicts' ? blockedPods(live, homeless, drain, index) : new Map<Pod, Concern>();
  const own = (some: readonly Pod[]): readonly Pod[] => some.filter(({ node }) => node === drain.node);
  const concerns = [
    ...unmanaged.filter(({ deleted }) => deleted === undefined).map((pod) => lost(pod, drain)),
    ...[...blocked].map(([pod, concern]) => withPolicy(pod, concern, drain.policy)),
    ...[...homeless].map(([pod, noPlace]) => pending(pod, noPlace, drain)),
    ...own(live).flatMap((pod) => ofScratch(pod, drain)),
    ...own(replaced).flatMap((pod) => ofHostData(pod, drain, index)),
    ...own(live).flatMap((pod) => (drain.how === 'evicts' && !blocked.has(pod) ? (judgeWait(pod, index) ?? []) : [])),
    ...own(pods).flatMap((pod) => ofDelays(pod, drain)),
  ];
  return {
    moves: live.filter((pod) => replaced.includes(pod) && !homeless.has(pod) && !blocked.has(pod)),
    concerns,
    unmanaged,
  };
}

function pending(pod: Pod, { why, countsDrained }: NoPlace, { node, returns }: Drain): Concern {
  const afterRemoval = countsDrained === true ? ` at least until ${node} has left` : '';
  return about(
    pod,
    'nowhere-to-go',
    `${why}. It stays Pending${returns ? ` until ${node} takes pods again` : afterRemoval}`,
  );
}

/** The pods of a dead node have ended already. */
function lost(pod: Pod, { how }: Drain): Concern {
  const concern = about(
    pod,
    'ended',
    `${pod.controller === undefined ? 'no controller would' : 'its DaemonSet is gone, so nothing would'} start it again on another node`,
  );
  return how === 'evicts' ? { ...concern, needs: 'pod-loss' } : concern;
}

/**
 * A pod that has nowhere to go uses its budget up for good.
 * Then the other pods of that budget stay, on this node and on those that leave after it.
 */
function blockedPods(
  pods: readonly Pod[],
  homeless: ReadonlyMap<Pod, NoPlace>,
  { node, canWait, spent }: Drain,
  index: WorkloadIndex,
): ReadonlyMap<Pod, Concern> {
  const blocked = new Map<Pod, Concern>();
  const stranded = new Map<Budget, Pod[]>();
  const leftIn = (budget: Budget): number => allowedBy(budget, { index, canWait: true }) - (spent.get(budget) ?? 0);
  for (const pod of pods) {
    const [concern, budget] = [judgeEviction(pod, { index, canWait }), countingBudget(pod, index.budgetsOf(pod))];
    const isSpent = budget !== undefined && leftIn(budget) <= 0;
    // The facts do not show the state of a replacement, and its node is a guess.
    if (pod.node !== node && isSpent) continue;
    if (pod.node === node && concern !== undefined) blocked.set(pod, concern);
    else if (isSpent)
      blocked.set(pod, {
        ...about(
          pod,
          'cannot-move',
          `pods of other nodes that leave use up its PodDisruptionBudget ${budget.name}, ${NO_REPLACEMENT}`,
        ),
        needs: 'blocked-drain',
      });
    else if (budget !== undefined && homeless.has(pod)) append(stranded, budget, pod);
  }
  for (const [budget, own] of stranded) {
    const allowed = leftIn(budget);
    const forGood = own.filter(
      (pod) => homeless.get(pod)?.isCertain === true && homeless.get(pod)?.countsDrained !== true,
    );
    spent.set(budget, (spent.get(budget) ?? 0) + Math.min(allowed, forGood.length));
    const why = `its PodDisruptionBudget ${budget.name} lets only ${allowed} of its ${own.length} pods on this node go, ${NO_REPLACEMENT}`;
    for (const pod of own.slice(allowed))
      blocked.set(pod, {
        ...about(pod, 'cannot-move', why),
        ...(homeless.get(pod)?.isCertain === true && { needs: 'blocked-drain' }),
      });
  }
  return blocked;
}

/** The cluster file has decided what happens to such a pod, so the run needs no flag. */
function withPolicy(pod: Pod, concern: Concern, { podsThatStay, timeoutSeconds }: DrainPolicy): Concern {
  if (podsThatStay === 'stop') return concern;
  const deed = podsThatStay === 'delete' ? 'kubewright deletes it' : 'kubewright goes on with it on the node';
  return about(
    pod,
    podsThatStay === 'delete' ? 'ended' : 'cannot-move',
    `after ${timeoutSeconds} s, ${deed} (spec.rollout.drain.podsThatStay): ${concern.why}`,
  );
}

/**
 * Most emptyDir and ephemeral volumes hold caches and sockets. In a StatefulSet without claims, they hold its state.
 */
function ofScratch(pod: Pod, { how }: Drain): readonly Concern[] {
  const isState = how === 'evicts' && pod.controller?.kind === 'StatefulSet' && pod.claims.length === 0;
  const scratch = Object.entries({ emptyDir: pod.emptyDirs, 'ephemeral volume': pod.ephemerals }).flatMap(
    ([type, names]) => (names.length === 0 ? [] : [`its ${type} ${names.join(', ')} is deleted`]),
  );
  const deleted = about(
    pod,
    'loses-data',
    `${scratch.join(', and ')}${isState ? ', and its StatefulSet has no other volume' : ''}`,
  );
  return scratch.length === 0 ? [] : [{ ...deleted, ...(isState && { needs: 'data-loss' as const }) }];
}

/** A Job ends anyway, and the DaemonSet of another project has a pod on every node. */
const WITHOUT_STATE: ReadonlySet<string> = new Set(['Job', 'DaemonSet']);

/** Nothing ties such a pod to its data, so its replacement starts elsewhere with an empty folder. */
function ofHostData(pod: Pod, drain: Drain, index: WorkloadIndex): readonly Concern[] {
  const { node, losesDisks, kubeletFolders, course } = drain;
  // A node that loses its disks names these among its volumes.
  const volumes = losesDisks ? [] : index.volumesOf(pod).filter(({ nodeTerms }) => nodeTerms === undefined);
  const places = [
    ...pod.hostPaths.map((path) => ({ path, what: `it writes to the hostPath ${path}` })),
    ...volumes.flatMap(({ name, path }) => (path === undefined ? [] : { path, what: `its volume ${name} is ${path}` })),
  ].filter(({ path }) => mayHoldData(path, kubeletFolders));
  if (places.length === 0 || pod.isSafeToEvict || WITHOUT_STATE.has(pod.controller?.kind ?? '')) return [];
  if (!losesDisks && comesHome(pod, course)) return [];
  const [fate, remedy] = losesDisks
    ? [`leaves with ${node}`, 'Copy it first']
    : [`stays on ${node}`, 'Pin the pod to that node'];
  return places.map(({ what }) => ({
    ...about(
      pod,
      'loses-data',
      `${what} on whichever node it runs. Unless all nodes share that directory, the data ${fate}. ${remedy}, or annotate the pod with ${SAFE_TO_EVICT}: "true"`,
    ),
    needs: 'data-loss',
  }));
}

/** The controller of Jobs removes its own finalizer at once. */
const JOB_TRACKING = 'batch.kubernetes.io/job-tracking';

function ofDelays(pod: Pod, { how, policy }: Drain): readonly Concern[] {
  const finalizers = pod.finalizers.filter((name) => name !== JOB_TRACKING);
  const held = `the finalizer ${finalizers.join(', ')} keeps its object. kubewright goes on once its containers have ended`;
  const state = pod.deleted === undefined ? 'after its eviction' : `it was to be gone at ${pod.deleted}, but`;
  const isEvicted = how === 'evicts' && !hasEnded(pod);
  return [
    ...(finalizers.length === 0
      ? []
      : [
          `${state} ${held}` +
            (pod.controller?.kind === 'StatefulSet' ? '. Its replacement starts only when the object is gone' : ''),
        ]),
    ...(isEvicted && pod.graceSeconds > policy.timeoutSeconds
      ? [
          `it may take ${pod.graceSeconds} s to end, and the drain waits ${policy.timeoutSeconds} s (spec.rollout.drain.timeoutSeconds)`,
        ]
      : []),
    ...(isEvicted && pod.sort === 'plain' && pod.controller !== undefined && ignoresCordon(pod)
      ? ['it tolerates the cordon, so its replacement may start on the same node']
      : []),
  ].map((why) => about(pod, 'delays', why));
}
