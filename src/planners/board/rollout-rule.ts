import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { isSameChange, markOf, type ChangeAttempt, type Topic } from '../../facts/attempts.ts';
import { failedChangeWords, whyOverLimit } from '../../facts/decisions/rollout-stops.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import type { Planned } from '../../plan/plan.ts';
import type { NodeAccount, NodeEntry } from './node-account.ts';
import type { StepHandle } from './step-handle.ts';
import { means, type Draft, type Gate, type NodeChange, type Setting } from './step-types.ts';
import { MACHINE } from '../../actions/effects.ts';
import { CONTROL_PLANE_COMPONENTS, KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';

/** A node that has just had its turn may need a moment to report. */
const DEADLINE_MS = 120_000;

/** The id of the step that deletes the records of attempts. */
export const END_OF_ROLLOUT = 'cluster/end-rollout';

/** A step may be planned. It needs the success of `proofs`, the turns of nodes that would otherwise stop it. */
export interface Passed {
  readonly proofs: readonly StepHandle[];
  readonly gates: readonly Gate[];
}

/** `stops`: the steps after it must not run either. */
export type Verdict = Passed | { readonly why: string; readonly stops: boolean };

const RUN_PODS: readonly string[] = [NODE_SERVICES.kubelet, NODE_SERVICES.containerd, MACHINE];
const SETTINGS: readonly string[] = [KUBELET_CONFIG, ...CONTROL_PLANE_COMPONENTS.map(manifestPath)];

/** Whether an action can put a change into effect that breaks its node. */
export function bringsChange(action: Action): boolean {
  const kind = kindOf(action);
  return (
    kind.restarts().some((unit) => RUN_PODS.includes(unit)) ||
    kind.overwrites().some(({ path }) => SETTINGS.includes(path))
  );
}

type Attempted = ChangeAttempt & { readonly node: string };

/**
 * The rule before each disruptive step (docs/design/rollouts.md). A change goes no further while a node that got it is
 * not healthy, and no drain exceeds a limit that the user has set. Gates repeat both on fresh facts.
 */
export class RolloutRule {
  readonly #account: NodeAccount;
  /** Attempts on nodes that are not known to be healthy with their change. */
  readonly #suspects: readonly Attempted[];
  /** The marks of changes that some node has got, in an earlier run or in this plan. */
  readonly #begun = new Set<string>();
  /** The last step of each node's turn, by node and by topic. */
  readonly #turns = new Map<string, Map<Topic, StepHandle>>();
  readonly #noted = new Map<Topic, Set<string>>();
  readonly #retried = new Set<string>();
  #hasStopped = false;
  #whyLimited: string | undefined;

  constructor(account: NodeAccount) {
    this.#account = account;
    const counted = account.entries().filter(({ name }) => !account.excused.includes(name));
    this.#suspects = counted.flatMap(({ name, attempts, isUp }) =>
      attempts.filter(({ hasPassed }) => !hasPassed || !isUp).map((attempt) => ({ ...attempt, node: name })),
    );
    for (const { topic, to } of counted.flatMap(({ attempts }) => attempts))
      for (const mark of to) this.#begun.add(`${topic} ${mark}`);
  }

  get hasStopped(): boolean {
    return this.#hasStopped;
  }

  /** The nodes that have failed with a change, and for whose retry other nodes wait. */
  get retried(): readonly string[] {
    return [...this.#retried];
  }

  /** Why a limit has skipped a drain so far. */
  get whyLimited(): string | undefined {
    return this.#whyLimited;
  }

  /** Whether the node has failed with this change before. It must then go first. */
  isRetry(change: NodeChange | undefined): boolean {
    const attempt = change && this.#attemptOf(change);
    return (
      attempt !== undefined && this.#suspects.some((each) => each.node === attempt.node && isSameChange(each, attempt))
    );
  }

  /** The nodes that stop a change which other work brings along, because this plan does not retry it there. */
  failedWith(topic: Topic, changes: () => readonly NodeChange[]): readonly string[] {
    const open = this.#suspects.filter(
      (each) => each.topic === topic && this.#turns.get(each.node)?.get(topic)?.state !== 'planned',
    );
    const attempts = open.length === 0 ? [] : changes().flatMap((change) => this.#attemptOf(change) ?? []);
    return open
      .filter((suspect) => attempts.some((each) => each.node !== suspect.node && isSameChange(each, suspect)))
      .map(({ node }) => node);
  }

  /** Why a new node must not get these settings: they are on a node that is down since. Undefined if it may. */
  whyNotForNew(node: string, topic: Topic, settings: () => readonly Setting[]): string | undefined {
    const failed = this.failedWith(topic, () => [{ node, topic, settings: settings() }]);
    const down = failed.filter((name) => this.#account.of(name)?.isUp !== true);
    if (down.length === 0) return undefined;
    this.#hasStopped = true;
    return failedChangeWords(down);
  }

  /** Whether the change takes a node back from one that it has not passed. Its failure must not stop the revert. */
  revertsFailure(change: NodeChange): boolean {
    const entry = this.#account.of(change.node);
    return entry?.role === 'worker' && revertedIn(entry, change)?.hasPassed === false;
  }

  /** Judges a step that brings `changes`, and takes the nodes `taken` out of service. `cluster`: before the step. */
  judge(changes: readonly NodeChange[], taken: readonly string[], cluster: Snapshot['cluster']): Verdict {
    const ofChange = this.#judgeChanges(changes);
    if ('why' in ofChange) return this.#stop(ofChange);
    const ofLimit = this.judgeLimit(taken, cluster);
    if ('why' in ofLimit) return ofLimit;
    return { proofs: [...ofChange.proofs, ...ofLimit.proofs], gates: [...ofChange.gates, ...ofLimit.gates] };
  }

  /** A node that is down counts as back only after a turn of its own has succeeded. */
  judgeLimit(taken: readonly string[], cluster: Snapshot['cluster']): Verdict {
    const [first = ''] = taken;
    const group = this.#account.groupOf(first);
    if (group?.isSet !== true) return { proofs: [], gates: [] };
    const { uncounted } = this.#account;
    const serving = taken.filter((name) => group.workers.includes(name) && !this.#isOut(name, cluster));
    if (serving.length === 0) return { proofs: [], gates: [] };
    const out = this.outOf(group, cluster);
    const cured = out.filter((name) => !isCordoned(name, cluster) && this.#lastTurnOf(name) !== undefined);
    const stillOut = out.filter((name) => !cured.includes(name));
    const why = whyOverLimit(group, stillOut, serving);
    this.#whyLimited ??= why;
    if (why !== undefined) return this.#stop({ why, stops: false });
    const reliesOnCures = whyOverLimit(group, out, serving) !== undefined;
    return {
      proofs: reliesOnCures ? cured.flatMap((name) => this.#lastTurnOf(name) ?? []) : [],
      gates: [{ gate: 'limit-kept', taken: serving, uncounted, deadlineMs: DEADLINE_MS }],
    };
  }

  /** The workers of a group that count against its limit. */
  outOf({ workers }: RolloutGroup, cluster: Snapshot['cluster']): readonly string[] {
    return workers.filter((name) => this.#isOut(name, cluster) && !this.#account.uncounted.includes(name));
  }

  /** The actions of a step, with those that record its attempt. */
  noting(draft: Draft, actions: readonly Planned<Action>[]): readonly Planned<Action>[] {
    const { changes: [change] = [], part, on } = draft;
    const attempt = change && part !== 'before' ? this.#attemptOf(change) : undefined;
    if (attempt === undefined) return actions;
    const { node } = attempt;
    const { attempts, isUp } = this.#account.of(node) ?? { attempts: [], isUp: false };
    const [noted, isRetry] = [withEarlier(attempt, attempts), this.isRetry(change)];
    // A node that was down before cannot fail because of the change.
    if (!isUp && !isRetry) return actions;
    const note = (hasPassed: boolean): Planned<Action> =>
      means({ kind: 'attempt-noted', node, attempt: { ...noted, hasPassed }, ...('anyOf' in on && { asAdmin: true }) });
    for (const mark of attempt.to) this.#begun.add(`${noted.topic} ${mark}`);
    this.#noted.set(noted.topic, (this.#noted.get(noted.topic) ?? new Set()).add(node));
    // A step may first wait for other nodes.
    const start = Math.max(
      0,
      actions.findIndex(({ action }) => !kindOf(action).onlyWaits()),
    );
    const work = actions.slice(start);
    return [
      ...actions.slice(0, start),
      ...(isUp && part !== 'last' ? [note(false)] : []),
      ...(isRetry ? work.map(demandingPod) : work),
      ...(part === 'first' ? [] : [note(true)]),
    ];
  }

  /** Remembers what became of a draft. */
  drafted({ changes = [], part }: Draft, step: StepHandle): void {
    if (step.state === 'met' || (part === 'before' && step.state === 'planned')) return;
    for (const { node, topic } of changes)
      this.#turns.set(node, (this.#turns.get(node) ?? new Map<Topic, StepHandle>()).set(topic, step));
  }

  /** The last steps of all turns so far. */
  turns(): readonly StepHandle[] {
    return [...this.#turns.values()].flatMap((steps) => [...steps.values()]);
  }

  /**
   * The nodes whose attempts the end of this plan closes, by topic. There are none while a change is stopped.
   * A node that is down keeps its attempt, because nodes on hold may still be waiting for that change.
   */
  closable(): ReadonlyMap<Topic, readonly string[]> {
    if (this.#hasStopped) return new Map();
    const account = this.#account;
    const closed = new Map([...this.#noted].map(([topic, nodes]) => [topic, new Set(nodes)]));
    for (const { name, attempts, isUp } of account.entries())
      for (const { topic, hasPassed } of attempts) {
        // A node that has undone a change gives no reason for a step.
        const isOver = isUp && (hasPassed || (account.takesTurns(name) && this.#turns.size > 0));
        const isRetried = this.#turns.get(name)?.has(topic) === true;
        if (isOver || isRetried || account.excused.includes(name))
          closed.set(topic, (closed.get(topic) ?? new Set()).add(name));
      }
    return new Map([...closed].map(([topic, nodes]) => [topic, [...nodes]]));
  }

  #judgeChanges(changes: readonly NodeChange[]): Verdict {
    const attempts = changes.flatMap((change) => (this.isRetry(change) ? [] : (this.#attemptOf(change) ?? [])));
    const [first] = attempts;
    if (first === undefined) return { proofs: [], gates: [] };
    const { topic } = first;
    const change = { topic, to: [...new Set(attempts.flatMap(({ to }) => to))] };
    const suspects = this.#suspects.filter((suspect) => isSameChange(suspect, change)).map(({ node }) => node);
    const failed = suspects.filter((name) => {
      const retry = this.#turns.get(name)?.get(topic);
      if (retry !== undefined) return retry.state !== 'planned';
      // A healthy node that needs no turn has the change.
      return this.#account.of(name)?.isUp !== true || !this.#account.takesTurns(name);
    });
    if (failed.length > 0) return { why: failedChangeWords(failed), stops: true };
    const proofs = suspects.flatMap((name) => this.#turns.get(name)?.get(topic) ?? []);
    for (const name of suspects) if (this.#turns.get(name)?.has(topic) === true) this.#retried.add(name);
    const isChecked = attempts.every(({ node }) => this.#noted.get(topic)?.has(node));
    if (isChecked || !change.to.some((mark) => this.#begun.has(`${topic} ${mark}`))) return { proofs, gates: [] };
    const excused = [...this.#account.excused, ...changes.map(({ node }) => node)];
    return { proofs, gates: [{ gate: 'change-works', ...change, excused, deadlineMs: DEADLINE_MS }] };
  }

  /** Undefined for a revert, and for work that changes no value, such as a restart or a rollback. */
  #attemptOf(change: NodeChange): Attempted | undefined {
    const { node, topic, settings } = change;
    const entry = this.#account.of(node);
    if (entry === undefined || settings.length === 0 || revertedIn(entry, change) !== undefined) return undefined;
    return {
      node,
      topic,
      hasPassed: false,
      to: settings.map(({ subject, to }) => markOf(subject, to)),
      from: settings.flatMap(({ subject, from }) => (from === undefined ? [] : markOf(subject, from))),
    };
  }

  #lastTurnOf(name: string): StepHandle | undefined {
    return [...(this.#turns.get(name)?.values() ?? [])].findLast(({ state }) => state === 'planned');
  }

  #isOut(name: string, cluster: Snapshot['cluster']): boolean {
    return this.#account.of(name)?.isDown === true || isCordoned(name, cluster);
  }

  #stop(verdict: Verdict): Verdict {
    this.#hasStopped = true;
    return verdict;
  }
}

const isCordoned = (name: string, cluster: Snapshot['cluster']): boolean =>
  cluster.state === 'known' && cluster.value.nodes[name]?.isCordoned === true;

/** The attempt that the change takes back. Only the node's own record decides that. */
function revertedIn({ attempts }: NodeEntry, { topic, settings }: NodeChange): ChangeAttempt | undefined {
  const marks = settings.flatMap(({ subject, to, from }) => (from === undefined ? [] : markOf(subject, to)));
  if (marks.length === 0) return undefined;
  return attempts.find((attempt) => attempt.topic === topic && marks.every((mark) => attempt.from.includes(mark)));
}

/** A Node has one record for each topic. It keeps the values of an unfinished rollout, unless they are replaced. */
function withEarlier({ topic, to, from }: ChangeAttempt, attempts: readonly ChangeAttempt[]): ChangeAttempt {
  const earlier = attempts.find((each) => each.topic === topic && each.hasPassed)?.to ?? [];
  return {
    topic,
    hasPassed: false,
    to: [...new Set([...to, ...earlier.filter((mark) => !from.includes(mark))])],
    from,
  };
}

/** The first attempt may be why no pod starts before the second. */
const demandingPod = (planned: Planned<Action>): Planned<Action> =>
  planned.action.kind === 'pod-starts' ? { ...planned, action: { ...planned.action, isRetry: true } } : planned;
