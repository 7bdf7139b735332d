import { kindOf, nodeEffectsOf } from '../../actions/kinds.ts';
import type { Action } from '../../actions/action.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { hostOf, type Snapshot, type View } from '../../facts/snapshot.ts';
import { readThrough, recordBasis } from '../../plan/basis.ts';
import { known, unknown, type Fact, type FactKey, type Reading } from '../../plan/fact.ts';
import type { HostId, Need, Planned } from '../../plan/plan.ts';
import { collectTexts } from '../../plan/texts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { waitsFor } from '../../plan/waits-for.ts';
import { guardOf } from './disruption-guard.ts';
import { isPlanned, type DraftNeed, type StepHandle } from './step-handle.ts';
import type { DeployPlan, DeployStep, Draft, Exemption, Reach } from './step-types.ts';
import { FREE, NodeAccount, type NodeEntry, type Standing } from './node-account.ts';
import { bringsChange, END_OF_ROLLOUT, RolloutRule, type Passed } from './rollout-rule.ts';
import { DoubtfulSteps, nodesOf, onceEach } from './step-needs.ts';

/**
 * A step that is not planned. Either a fact that it relies on could not be observed,
 * or a step that it needs is refused.
 */
export interface RefusedStep {
  readonly id: string;
  readonly hostId: HostId | undefined;
  readonly why: string;
  /** Nobody knows whether the step is needed, and another refused step has the same cause. Users need not see it. */
  readonly isImplied?: true;
  /** With this value of `--allow`, the step would run. */
  readonly allow?: string;
}

/** If many steps need more than this many others, they wait for a barrier instead. */
export const MOST_SHARED_NEEDS = 32;

/**
 * Planners add their drafts here, in the order of their needs. A draft becomes a step if one of its goals is not met on
 * the predicted facts after the earlier steps. All facts that are read become the plan's basis.
 * A step waits for the last one that takes down the same thing, whichever planner has drafted that.
 * No draft passes that the account of the nodes or the rollout rule forbids.
 */
export class DraftBoard {
  readonly texts = collectTexts();
  readonly #basis = recordBasis();
  readonly #observed: Snapshot;
  readonly #exempt: Exemption | undefined;
  readonly #hosts: Record<HostId, Fact<HostFacts>>;
  #cluster: Snapshot['cluster'];
  readonly #readings = new Map<HostId | undefined, LastReading>();
  readonly #steps = new Map<string, DeployStep>();
  readonly #refused = new Map<string, RefusedStep>();
  readonly #offered = new Map<string, Draft>();
  readonly #probes: ProbeRequest[] = [];
  readonly #reaches = new Map<string, Reach>();
  /** The last step that takes down each thing. */
  readonly #lastDown = new Map<string, string>();
  #held: readonly DraftNeed[] = [];
  #barriers = 0;
  #account = new NodeAccount();
  #rule = new RolloutRule(this.#account);
  /** Refused steps that count like failed ones. */
  readonly #stopped = new Set<string>();
  readonly #doubtfulNodes = new Set<string>();
  readonly #doubtful = new DoubtfulSteps();

  /** `exempt`: for a plan in which no draft belongs to a rolling change. */
  constructor(observed: Snapshot, exempt?: Exemption) {
    this.#exempt = exempt;
    this.#observed = observed;
    this.#hosts = { ...observed.hosts };
    this.#cluster = observed.cluster;
  }

  get account(): NodeAccount {
    return this.#account;
  }

  get rule(): RolloutRule {
    return this.#rule;
  }

  /** Call it once, before the drafts for these nodes. */
  enforce(account: NodeAccount): void {
    this.#account = account;
    this.#rule = new RolloutRule(account);
    for (const name of account.named('doubtful')) this.#doubtfulNodes.add(name);
  }

  /**
   * Facts after the steps so far, for the planner of one host. Without a host, only those of the cluster.
   * It is the same object until these facts change.
   */
  reading(hostId?: HostId): Reading<View> {
    const last = this.#readings.get(hostId);
    const host = hostId === undefined ? undefined : this.#hosts[hostId];
    if (last !== undefined && last.host === host) return last.reading;
    const reading = this.#readingOf(this.#view(hostId), hostId);
    this.#readings.set(hostId, { host, reading });
    return reading;
  }

  /** The answer, or undefined if it could not be observed. */
  read<T>(hostId: HostId | undefined, key: FactKey<View, T>): T | undefined {
    const fact = this.reading(hostId).read(key);
    return fact.state === 'known' ? fact.value : undefined;
  }

  /** Adds the draft as a step, unless all its goals are met or it is refused. Throws if another step has its id. */
  add(draft: Draft): StepHandle {
    this.#note(draft);
    const step = this.#addGoals(draft);
    this.#rule.drafted(draft, step);
    return step;
  }

  /**
   * Requests the probes of an action, whether or not its step is drafted. kubewright finds all probes
   * by planning for bare machines.
   */
  ask(action: Action): void {
    this.#probes.push(...kindOf(action).probes());
  }

  /** Requests probes that a planner reads and no action needs. */
  look(...requests: readonly ProbeRequest[]): void {
    this.#probes.push(...requests);
  }

  /** Changes the predicted facts of a host if steps do more than their actions predict. */
  predict(hostId: HostId, change: (host: HostFacts) => HostFacts): void {
    const host = this.#hosts[hostId];
    if (host?.state === 'known') this.#hosts[hostId] = known(change(host.value));
  }

  /** Adds a helper step that has no goal of its own. It provides slots for a planned step, or proves its result. */
  addMeans(draft: Draft): StepHandle {
    this.#note(draft);
    const verdict = this.#admit(draft, draft.actions);
    const step =
      'state' in verdict
        ? verdict
        : this.#plan(draft, draft.actions, predicted(draft.actions, this.#view(hostIdOf(draft))), verdict);
    this.#rule.drafted(draft, step);
    return step;
  }

  /**
   * Offers a helper step that has no goal of its own.
   * It is planned before the first step with a goal that needs it, or not at all.
   */
  offerMeans(draft: Draft): StepHandle {
    this.#note(draft);
    const blocked = this.#refuseBlocked(draft);
    if (blocked === undefined) this.#offered.set(draft.id, draft);
    return blocked ?? handle(draft.id, 'offered');
  }

  /** Lets all later drafts wait for these steps. */
  hold(needs: readonly DraftNeed[]): void {
    this.#held = [...this.#held, ...this.shared(needs)];
  }

  /**
   * The same order, for needs that many drafts get. Otherwise the plan would list each pair of steps.
   * A long list of planned steps becomes one barrier: a step that only waits for them, where the last of them runs.
   */
  shared(needs: readonly DraftNeed[]): readonly DraftNeed[] {
    const isGathered = ({ step, when }: DraftNeed): boolean => when === 'succeeded' && isPlanned(step);
    const gathered = needs.filter(isGathered);
    const last = this.#steps.get(gathered.at(-1)?.step.id ?? '');
    if (last === undefined || gathered.length <= MOST_SHARED_NEEDS) return needs;
    this.#barriers += 1;
    const reach = this.#reaches.get(last.id);
    const barrier = this.addMeans({
      id: `cluster/barrier-${this.#barriers}`,
      title: `wait for ${gathered.length} earlier steps`,
      on: last.on as Draft['on'],
      needs: gathered,
      ...(reach !== undefined && { reach }),
      actions: [],
    });
    return [{ step: barrier, when: 'succeeded' }, ...needs.filter((need) => !isGathered(need))];
  }

  /** Facts after the steps so far. */
  predicted(): Snapshot {
    return { hosts: { ...this.#hosts }, cluster: this.#cluster };
  }

  /**
   * The cluster after the steps so far. The plan does not rely on what is read here, so it only serves to decide
   * whether to `read`.
   */
  peek(): Snapshot['cluster'] {
    return this.#cluster;
  }

  /** A host as it was observed. Nothing enters the basis, so reviewed plans with the same steps stay valid. */
  peekHost(hostId: HostId): HostFacts | undefined {
    const host = hostOf(this.#observed, hostId);
    return host.state === 'known' ? host.value : undefined;
  }

  refuse(id: string, hostId: HostId | undefined, why: string): StepHandle {
    this.#expectNoStep(id);
    this.#refused.set(id, { id, hostId, why, ...(this.#isReported(hostId) && { isImplied: true }) });
    return handle(id, 'refused');
  }

  /** Refuses a step that may have run long ago, because the step `cause` of its machine is refused. */
  refuseWith(id: string, hostId: HostId, cause: StepHandle): StepHandle {
    this.#expectNoStep(id);
    this.#refused.set(id, { id, hostId, why: `needs ${cause.id}, which is skipped`, isImplied: true });
    return handle(id, 'refused');
  }

  /** Probes that the drafts so far need. */
  probes(): readonly ProbeRequest[] {
    return this.#probes;
  }

  /** The steps that a planner adds, for callers that must wait for all of them. */
  addedBy(planner: () => unknown): readonly StepHandle[] {
    const before = this.#steps.size;
    planner();
    return [...this.#steps.keys()].slice(before).map((id) => handle(id, 'planned'));
  }

  /** The planned steps so far that change something on one host, by that host. */
  changesByHost(): ReadonlyMap<string, readonly StepHandle[]> {
    const byHost = new Map<string, StepHandle[]>();
    for (const { id, on, actions } of this.#steps.values())
      if ('hostId' in on && actions.some(({ action }) => !kindOf(action).onlyWaits()))
        byHost.set(on.hostId, [...(byHost.get(on.hostId) ?? []), handle(id, 'planned')]);
    return byHost;
  }

  /** The planned steps so far, for a step that waits for them all. */
  planned(): readonly StepHandle[] {
    return [...this.#steps.keys()].map((id) => handle(id, 'planned'));
  }

  /** The planned steps so far, in order. */
  steps(): readonly DeployStep[] {
    return [...this.#steps.values()];
  }

  refused(): readonly RefusedStep[] {
    return [...this.#refused.values()];
  }

  /** What the planned and the refused steps are about, except those that concern only their own machine. */
  reaches(): readonly Reach[] {
    const planned = this.steps().flatMap(({ id, on }) => this.#reaches.get(id) ?? ('hostId' in on ? [] : 'all'));
    return [
      ...planned,
      ...this.refused().flatMap(({ id, hostId }) => (hostId === undefined ? (this.#reaches.get(id) ?? 'all') : [])),
    ];
  }

  /** `withoutWaits`: a plan that would only wait has no steps. */
  plan(desired: string, { withoutWaits = false } = {}): DeployPlan {
    const steps = withoutWaits && this.onlyWaits() ? [] : this.steps();
    return { desired, basis: this.#basis.relied(), steps, texts: this.texts.all() };
  }

  /** The end of an earlier rollout does not count. */
  onlyWaits(): boolean {
    const steps = this.steps().filter(({ id }) => id !== END_OF_ROLLOUT);
    return steps.every(({ actions }) => actions.every(({ action }) => kindOf(action).onlyWaits()));
  }

  #addGoals(draft: Draft): StepHandle {
    if (this.#refused.has(draft.id)) return handle(draft.id, this.#stopped.has(draft.id) ? 'stopped' : 'refused');
    const judged = this.#judge(draft);
    if (!judged.pending.some(({ role }) => role === 'goal')) return handle(draft.id, 'met');
    const verdict = this.#admit(draft, judged.pending);
    if ('state' in verdict) return verdict;
    if (judged.unseen !== undefined)
      return this.refuse(draft.id, hostIdOf(draft), `could not check whether to ${judged.unseen}`);
    // Offered steps run before this one, and change the predicted facts too.
    const { pending, after } = this.#takeOffers(draft) ? this.#judge(draft) : judged;
    return this.#plan(draft, pending, after, verdict);
  }

  /** Decides whether a draft with this work may become a step. Otherwise returns what has become of it. */
  #admit(draft: Draft, pending: readonly Planned<Action>[]): Passed | StepHandle {
    const { changes = [], takesOut } = draft;
    const { standing, role } = this.#nodeOf(draft);
    if (waitsForLater(draft, standing)) return handle(draft.id, 'met');
    const blocked = this.#refuseBlocked(draft);
    if (blocked !== undefined) return blocked;
    const actions = pending.map(({ action }) => action);
    if (standing.is === 'left-out' && (standing.isWithheld || actions.some((action) => !kindOf(action).onlyWaits())))
      return this.#skip(draft, standing.why, { stops: standing.isWithheld === true && role === 'control-plane' });
    const withheld = this.#account.withheld?.whyNot(actions);
    if (withheld !== undefined) return this.#skip(draft, withheld, { stops: true });
    const verdict = this.#rule.judge(changes, takesOut ?? takenOutBy(pending), this.#cluster);
    return 'why' in verdict ? this.#skip(draft, verdict.why, verdict) : verdict;
  }

  #nodeOf(draft: Draft): Pick<NodeEntry, 'standing'> & Partial<NodeEntry> {
    const node = hostIdOf(draft) ?? draft.changes?.[0]?.node;
    return (node === undefined ? undefined : this.#account.of(node)) ?? { standing: FREE };
  }

  #skip(draft: Draft, why: string, { stops, isImplied = false }: { stops: boolean; isImplied?: boolean }): StepHandle {
    const { id } = draft;
    const step = this.refuse(id, hostIdOf(draft), why);
    if (isImplied) this.#refused.set(id, { id, hostId: hostIdOf(draft), why, isImplied });
    if (stops) this.#stopped.add(id);
    return stops ? handle(id, 'stopped') : step;
  }

  #isReported(hostId: HostId | undefined): boolean {
    const standing = hostId === undefined ? FREE : this.#account.standingOf(hostId);
    return standing.is === 'left-out' && standing.isReported === true;
  }

  #readingOf(facts: View, hostId: HostId | undefined): Reading<View> {
    return readThrough(this.#basis, {
      facts,
      observed: this.#observedView(hostId),
      ...(hostId !== undefined && { hostId }),
    });
  }

  #view(hostId: HostId | undefined): View {
    return {
      host:
        hostId === undefined
          ? unknown('no single host')
          : hostOf({ hosts: this.#hosts, cluster: this.#cluster }, hostId),
      cluster: this.#cluster,
    };
  }

  #observedView(hostId: HostId | undefined): View {
    return {
      host: hostId === undefined ? unknown('no single host') : hostOf(this.#observed, hostId),
      cluster: this.#observed.cluster,
    };
  }

  /** Notes what is known of a draft whatever becomes of it. */
  #note(draft: Draft): void {
    const { id, reach, actions } = draft;
    this.#expectNamedChange(draft);
    if (reach !== undefined) this.#reaches.set(id, reach);
    for (const { action } of actions) this.ask(action);
  }

  /** The rollout rule cannot stop a change that it does not know. */
  #expectNamedChange(draft: Draft): void {
    const { id, changes = [], exempt = this.#exempt, actions } = draft;
    const [node, { cluster }] = [hostIdOf(draft), this.#observed];
    if (node === undefined || exempt !== undefined || changes.some((change) => change.node === node)) return;
    const isMember = cluster.state === 'known' && Object.hasOwn(cluster.value.nodes, node);
    if (isMember && actions.some(({ action }) => bringsChange(action)))
      throw new Error(`${id} brings a change to ${node}, so it must name that change, or why it is exempt`);
  }

  #expectNoStep(id: string): void {
    if (this.#steps.has(id)) throw new Error(`two steps have the id ${id}`);
  }

  #refuseBlocked(draft: Draft): StepHandle | undefined {
    const blockers = (draft.needs ?? []).flatMap(
      ({ step, when }) => (when === 'succeeded' && this.#refused.get(step.id)) || [],
    );
    const [blocker] = blockers;
    if (blocker === undefined) return undefined;
    const stops = blockers.some(({ id }) => this.#stopped.has(id));
    const isImplied = stops || this.#isReported(blocker.hostId);
    return this.#skip(draft, `needs ${blocker.id}, which is skipped`, { stops, isImplied });
  }

  /** Plans the offered steps that the draft needs. Returns true if there were any. */
  #takeOffers({ needs = [] }: Draft): boolean {
    const taken = new Set(needs.flatMap(({ step }) => this.#offered.get(step.id) ?? []));
    for (const offered of taken) {
      this.#offered.delete(offered.id);
      this.addMeans(offered);
    }
    return taken.size > 0;
  }

  /**
   * Finds the actions of a draft that are still to be done. Each is judged on the predicted result of those before it.
   * `unseen`: the first that cannot be judged.
   */
  #judge(draft: Draft): Judged {
    const hostId = hostIdOf(draft);
    const pending: Planned<Action>[] = [];
    let after = this.#view(hostId);
    let reading = this.reading(hostId);
    let unseen: string | undefined;
    for (const planned of draft.actions) {
      const { action } = planned;
      if (action.kind === 'rolled-out' && this.#account.withheld?.workloads.includes(action.workload)) continue;
      const bound = kindOf(planned.action);
      const progress = planned.role === 'means' ? 'absent' : bound.progress(reading);
      if (progress === 'done') continue;
      if (progress === 'unknown') unseen ??= bound.words();
      pending.push(planned);
      if (planned.role !== 'goal') continue;
      after = bound.predict(after);
      reading = this.#readingOf(after, hostId);
    }
    return { pending, unseen, after };
  }

  /** Makes the draft a step, and stores its predictions. */
  #plan(draft: Draft, pending: readonly Planned<Action>[], after: View, passed: Passed): StepHandle {
    const { id, on } = draft;
    this.#expectNoStep(id);
    const { takesDown, gates, first } = guardOf(draft, pending);
    const needs = this.#needsOf(draft, takesDown, passed.proofs);
    const provides = pending.flatMap(({ action }) => kindOf(action).provides()).map(({ slot }) => slot.slot);
    const goals = pending.filter(({ role }) => role === 'goal').map(({ action }) => action);
    const title = draft.titleFor?.(goals) ?? draft.title;
    // A rotation has no goals, because no fact shows its progress. Its means are its work.
    const work = goals.length === 0 && provides.length === 0 ? pending.map(({ action }) => action) : goals;
    const why = whyOf(work.map((action) => kindOf(action).words()));
    this.#steps.set(id, {
      id,
      title,
      why,
      on,
      needs,
      provides,
      ...(takesDown.length > 0 && { takesDown }),
      gates: [...gates, ...(draft.gates ?? []), ...passed.gates],
      actions: [...first, ...this.#rule.noting(draft, pending)],
    });
    for (const what of takesDown) this.#lastDown.set(what, id);
    const hostId = hostIdOf(draft);
    if (hostId !== undefined) this.#hosts[hostId] = after.host;
    if (after.cluster !== this.#cluster) this.#readings.clear();
    this.#cluster = after.cluster;
    return handle(id, 'planned');
  }

  /** The planned steps that the draft waits for. It needs the success of `proofs`, even if they are doubtful. */
  #needsOf(draft: Draft, takesDown: readonly string[], proofs: readonly StepHandle[]): readonly Need[] {
    const given = [...this.#held, ...(draft.needs ?? [])].filter(({ step }) => this.#steps.has(step.id));
    const own = this.#withDoubts(draft, onceEach(given.map(({ step, when }) => ({ step: step.id, when }))));
    const needs = [...onceEach([...own, ...proofs.map(({ id }) => ({ step: id, when: 'succeeded' }) as const)])];
    for (const step of takesDown.flatMap((what) => this.#lastDown.get(what) ?? []))
      if (!waitsFor(needs, step, this.#steps)) needs.push({ step, when: 'succeeded' });
    const nodes = this.#doubtfulNodes.size === 0 ? [] : nodesOf(draft);
    const isDoubtful = nodes.length > 0 && nodes.every((node) => this.#doubtfulNodes.has(node));
    if (isDoubtful || (draft.awaitsAll && this.#doubtfulNodes.size > 0)) this.#doubtful.add(draft.id, nodes, needs);
    return onceEach(needs);
  }

  #withDoubts(draft: Draft, needs: readonly Need[]): readonly Need[] {
    for (const change of draft.changes ?? [])
      if (this.#rule.revertsFailure(change)) this.#doubtfulNodes.add(change.node);
    return this.#doubtful.isEmpty || draft.awaitsAll ? needs : this.#doubtful.eased(needs, nodesOf(draft));
  }
}

const takenOutBy = (actions: readonly Planned<Action>[]): readonly string[] =>
  nodeEffectsOf(actions).flatMap(({ does, node }) => (does === 'evicts' || does === 'closes' ? node : []));

const handle = (id: string, state: StepHandle['state']): StepHandle => ({ id, state }) as StepHandle;

function hostIdOf(draft: Draft): HostId | undefined {
  return 'hostId' in draft.on ? draft.on.hostId : undefined;
}

const SHOWN_GOALS = 3;

/** The first unmet goals, as text. The step's actions show all of them. */
export function whyOf(goals: readonly string[]): string {
  if (goals.length === 0) return 'other steps need it';
  const more = goals.length - SHOWN_GOALS;
  return `still to do: ${goals.slice(0, SHOWN_GOALS).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}

interface LastReading {
  readonly host: View['host'] | undefined;
  readonly reading: Reading<View>;
}

interface Judged {
  readonly pending: readonly Planned<Action>[];
  readonly unseen: string | undefined;
  readonly after: View;
}

function predicted(actions: readonly Planned<Action>[], view: View): View {
  return actions.reduce((facts, { action }) => kindOf(action).predict(facts), view);
}

function waitsForLater({ changes = [], keepsConnected }: Draft, { is }: Standing): boolean {
  return keepsConnected !== true && (is === 'held' || is === 'aside' || (is === 'deferred' && changes.length > 0));
}
