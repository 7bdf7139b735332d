import type { Action } from '../../actions/action.ts';
import type { FollowsRollouts } from '../../actions/kinds/rollout-shell.ts';
import { attemptsOn, type ChangeAttempt } from '../../facts/attempts.ts';
import { DRAINED_ANNOTATION, type NodeFact } from '../../facts/cluster-facts.ts';
import { isNodeDown } from '../../facts/decisions/down-nodes.ts';
import { otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { FAILED_CHANGE, UNAVAILABLE } from '../../facts/decisions/rollout-stops.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster, Role } from '../../model/cluster.ts';
import { COMMANDS_DUE_ANNOTATION, type RolloutGroup } from '../../model/rollout.ts';

/** Whether the plan may change a node, and why not. */
export type Standing =
  | { readonly is: 'free' }
  /** A broken worker. The plan may cure it, but if one of its steps fails, the others go on. */
  | { readonly is: 'doubtful' }
  /** `--until` leaves its rolling changes for a later run. */
  | { readonly is: 'deferred' }
  /** It gets only the steps that keep it connected. */
  | { readonly is: 'held' }
  /** The command is not about it, and may not have inspected it. */
  | { readonly is: 'aside' }
  /** Its steps are skipped, and the run fails for that. */
  | {
      readonly is: 'left-out';
      readonly why: string;
      /** Only a repair may touch it. If it is a control plane, the steps after its own are skipped too. */
      readonly isWithheld?: boolean;
      /** The plan reports its damage, so users need not see each skipped step. */
      readonly isReported?: boolean;
    };

export const FREE: Standing = { is: 'free' };

export interface NodeEntry {
  readonly name: string;
  readonly role: Role;
  readonly standing: Standing;
  /** It is a Ready node of the cluster, and no damage is known. */
  readonly isUp: boolean;
  /** It should serve, and does not. A machine that has yet to join is neither up nor down. */
  readonly isDown: boolean;
  readonly isUnreachable: boolean;
  /** The first of its components that does not work, if the repairs have left one. */
  readonly broken: string | undefined;
  readonly attempts: readonly ChangeAttempt[];
  /** What earlier runs have left undone. */
  readonly owed: readonly ('uncordon' | 'commands')[];
}

/** What the plan must leave as it is, because its repair needs `--allow`. */
export interface WithheldObjects {
  /** Why a step with these actions must not run. */
  readonly whyNot: (actions: readonly Action[]) => string | undefined;
  /** Workloads that will not become ready. */
  readonly workloads: readonly string[];
}

export interface AccountInput {
  readonly cluster: Pick<Cluster, 'nodes' | 'rollout' | 'otherWorkers'>;
  readonly snapshot: Snapshot;
  /** The values of `--allow`. */
  readonly allowed?: readonly { readonly code: string; readonly node?: string }[] | undefined;
  readonly standingOf?: (node: Cluster['nodes'][number]) => Standing;
  /** Nodes with a damage that the repairs have left, each with the component that does not work. */
  readonly damaged?: ReadonlyMap<string, string | undefined>;
  /** Nodes that leave the cluster, also to join again. Their attempts end with their Node. */
  readonly leaving?: readonly string[];
  /** Attempts that only a node's own disk shows. */
  readonly moreAttempts?: (name: string) => readonly ChangeAttempt[];
  readonly withheld?: WithheldObjects;
}

/**
 * Every node of the cluster file, whether or not it gets steps. It is made once, before the first draft, and the draft
 * board enforces it.
 */
export class NodeAccount {
  readonly groups: readonly RolloutGroup[];
  readonly withheld: WithheldObjects | undefined;
  /** Nodes whose attempts stop no change. */
  readonly excused: readonly string[];
  /** Nodes that no limit counts. */
  readonly uncounted: readonly string[];
  /** Workers that others have joined, by name. They have no entry, and get no steps. */
  readonly otherWorkers: ReadonlyMap<string, NodeFact>;
  readonly #entries: ReadonlyMap<string, NodeEntry>;
  readonly #groupOf: ReadonlyMap<string, RolloutGroup>;

  /** Without an input, the plan may change every node. */
  constructor(input?: AccountInput) {
    const { allowed = [], leaving = [] } = input ?? {};
    const named = (code: string): readonly string[] =>
      allowed.flatMap((each) => (each.code === code && each.node) || []);
    const hasNoLimits = allowed.some(({ code, node }) => code === UNAVAILABLE && node === undefined);
    const groups = input?.cluster.rollout ?? [];
    this.groups = hasNoLimits ? groups.map(({ isSet: _set, ...group }) => group) : groups;
    this.withheld = input?.withheld;
    this.excused = [...named(FAILED_CHANGE), ...leaving];
    this.uncounted = named(UNAVAILABLE);
    const others = input === undefined ? [] : otherWorkersIn(input.snapshot, input.cluster);
    this.otherWorkers = new Map(others.map((node) => [node.name, node]));
    this.#entries = new Map(input?.cluster.nodes.map((node) => [node.name, entryOf(node, input)]));
    this.#groupOf = new Map(this.groups.flatMap((group) => group.workers.map((name) => [name, group])));
  }

  entries(): readonly NodeEntry[] {
    return [...this.#entries.values()];
  }

  of(name: string): NodeEntry | undefined {
    return this.#entries.get(name);
  }

  standingOf(name: string): Standing {
    return this.#entries.get(name)?.standing ?? FREE;
  }

  /** The nodes with one of these standings. */
  named(...standings: readonly Standing['is'][]): readonly string[] {
    return this.entries().flatMap(({ name, standing }) => (standings.includes(standing.is) ? name : []));
  }

  isLeftOut(name: string): boolean {
    return this.standingOf(name).is === 'left-out';
  }

  /** Whether the node gets rolling changes. */
  takesTurns(name: string): boolean {
    return ['free', 'doubtful'].includes(this.standingOf(name).is);
  }

  /** Nodes of the file that are down, and for which the plan does nothing. No step waits for their pods. */
  stayingDown(): readonly string[] {
    return this.entries().flatMap(({ name, standing, isDown, isUnreachable }) =>
      isDown && (isUnreachable || ['held', 'left-out'].includes(standing.is)) ? name : [],
    );
  }

  /** The field of an action that follows rollouts. Only the user can say that a node is not down because of a change. */
  excusedFromRollouts(): FollowsRollouts {
    const excused = [...new Set([...this.named('held'), ...this.excused])].filter((name) => this.of(name)?.isDown);
    return excused.length === 0 ? {} : { excused };
  }

  groupOf(worker: string): RolloutGroup | undefined {
    return this.#groupOf.get(worker);
  }
}

const OWED = [
  ['uncordon', DRAINED_ANNOTATION],
  ['commands', COMMANDS_DUE_ANNOTATION],
] as const;

function entryOf(node: Cluster['nodes'][number], input: AccountInput): NodeEntry {
  const { snapshot, standingOf, damaged, moreAttempts } = input;
  const { name, role } = node;
  const fact = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes[name] : undefined;
  const standing = standingOf?.(node) ?? FREE;
  const isIll = isNodeDown(snapshot, name) || damaged?.has(name) === true;
  // Without a Node, a machine either joins or is kept out.
  const isKeptOut =
    standing.is === 'held' || standing.is === 'left-out' || (standing.is === 'aside' && node.isHeld === true);
  const recorded = fact === undefined ? [] : attemptsOn(fact);
  const more = moreAttempts?.(name).filter(({ topic }) => recorded.every((each) => each.topic !== topic)) ?? [];
  return {
    name,
    role,
    standing,
    isUp: fact !== undefined && !isIll,
    isDown: fact === undefined ? isKeptOut : isIll,
    isUnreachable: hostOfNode(snapshot, name).state === 'unreachable',
    broken: damaged?.get(name),
    attempts: [...recorded, ...more],
    owed: OWED.flatMap(([what, annotation]) => (fact?.annotations?.[annotation] === undefined ? [] : what)),
  };
}
