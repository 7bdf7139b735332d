import { kindOf } from '../actions/kinds.ts';
import type { Action } from '../actions/action.ts';
import type { ProbeRequest } from '../facts/probe-request.ts';
import { hostOf } from '../facts/snapshot.ts';
import type { Snapshot, View } from '../facts/snapshot.ts';
import { readThrough, recordBasis } from '../plan/basis.ts';
import { known, unknown } from '../plan/fact.ts';
import type { Fact, FactKey, Reading } from '../plan/fact.ts';
import type { LaneId, Need, Planned } from '../plan/plan.ts';
import { collectTexts } from '../plan/texts.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import type { DeployPlan, DeployStep, Draft } from './step-types.ts';

/** A step that is not planned. Either a fact that it relies on could not be observed, or a step that it needs is refused. */
export interface RefusedStep {
  readonly id: string;
  readonly lane: LaneId | undefined;
  readonly why: string;
  /** Nobody knows whether the step is needed, and another refused step has the same cause. Users need not see it. */
  readonly isImplied?: true;
}

/** A need for a step that no planner had drafted yet. The draft does not wait for it. Either the step is not needed here, or its name is wrong. */
export interface UndraftedNeed {
  readonly id: string;
  readonly needs: string;
  /** The step was drafted later. That is always a bug, because the dependency is lost. */
  readonly isLate: boolean;
}

/** Lets tests check the names of steps. */
export interface Drafted {
  readonly steps: readonly string[];
  /** Does not contain needs whose steps were drafted and had nothing to do. */
  readonly undrafted: readonly UndraftedNeed[];
}

/**
 * Planners add their drafts here, in the order of their needs. A draft becomes a step if one of its goals is not met on the predicted facts after the earlier steps. All facts that
 * are read become the plan's basis.
 */
export class DraftBoard {
  readonly texts = collectTexts();
  readonly #basis = recordBasis();
  readonly #observed: Snapshot;
  readonly #hosts: Record<LaneId, Fact<HostFacts>>;
  #cluster: Snapshot['cluster'];
  readonly #steps = new Map<string, DeployStep>();
  readonly #refused = new Map<string, RefusedStep>();
  readonly #offered = new Map<string, Draft>();
  readonly #probes: ProbeRequest[] = [];
  /** All drafted steps, with or without work to do. */
  readonly #drafted = new Set<string>();
  readonly #undrafted: Pick<UndraftedNeed, 'id' | 'needs'>[] = [];
  #held: readonly Need[] = [];

  constructor(observed: Snapshot) {
    this.#observed = observed;
    this.#hosts = { ...observed.hosts };
    this.#cluster = observed.cluster;
  }

  /** Facts after the steps so far, for the planner of one lane. Without a lane, only those of the cluster. */
  reading(lane?: LaneId): Reading<View> {
    return this.#readingOf(this.#view(lane), lane);
  }

  /** The answer, or undefined if it could not be observed. */
  read<T>(lane: LaneId | undefined, key: FactKey<View, T>): T | undefined {
    const fact = this.reading(lane).read(key);
    return fact.state === 'known' ? fact.value : undefined;
  }

  has(step: string): boolean {
    return this.#steps.has(step);
  }

  isRefused(step: string): boolean {
    return this.#refused.has(step);
  }

  /** Adds the draft as a step. Returns false if all its goals are met or if it is refused. */
  add(draft: Draft): boolean {
    this.#note(draft);
    this.#probes.push(...draft.actions.flatMap(({ action }) => kindOf(action).probes()));
    const judged = this.#judge(draft);
    if (!judged.pending.some(({ role }) => role === 'goal')) return false;
    if (this.#refused.has(draft.id)) return false;
    const blocker = this.#blockerOf(draft);
    if (blocker !== undefined) return this.#refuse(draft, `needs ${blocker}, which is skipped`);
    if (judged.unseen !== undefined) return this.#refuse(draft, `could not check whether to ${judged.unseen}`);
    // Offered steps run before this one, and change the predicted facts too.
    const { pending, after } = this.#takeOffers(draft) ? this.#judge(draft) : judged;
    this.#keep(draft, after);
    this.#steps.set(draft.id, this.#toStep(draft, pending));
    return true;
  }

  /** Requests the probes of an action, whether or not its step is drafted. kubewright finds all probes by planning for bare machines. */
  ask(action: Action): void {
    this.#probes.push(...kindOf(action).probes());
  }

  /** Requests probes that a planner reads and no action needs. */
  look(...requests: readonly ProbeRequest[]): void {
    this.#probes.push(...requests);
  }

  /** Changes the predicted facts of a host if steps do more than their actions predict. */
  foretell(lane: LaneId, change: (host: HostFacts) => HostFacts): void {
    const host = this.#hosts[lane];
    if (host?.state === 'known') this.#hosts[lane] = known(change(host.value));
  }

  /** Adds a helper step that has no goal of its own. It provides slots for a planned step, or proves its result. */
  addMeans(draft: Draft): void {
    this.#note(draft);
    this.#probes.push(...draft.actions.flatMap(({ action }) => kindOf(action).probes()));
    const blocker = this.#blockerOf(draft);
    if (blocker !== undefined) this.#refuse(draft, `needs ${blocker}, which is skipped`);
    else {
      this.#keep(draft, predicted(draft.actions, this.#view(laneOf(draft))));
      this.#steps.set(draft.id, this.#toStep(draft, draft.actions));
    }
  }

  /** Offers a helper step that has no goal of its own. It is planned before the first step that needs it, or not at all. */
  offerMeans(draft: Draft): void {
    this.#note(draft);
    this.#probes.push(...draft.actions.flatMap(({ action }) => kindOf(action).probes()));
    const blocker = this.#blockerOf(draft);
    if (blocker !== undefined) this.#refuse(draft, `needs ${blocker}, which is skipped`);
    else this.#offered.set(draft.id, draft);
  }

  /** Lets all later drafts wait for these steps. */
  hold(needs: readonly Need[]): void {
    this.#held = [...this.#held, ...needs];
  }

  /** Facts after the steps so far. */
  foretold(): Snapshot {
    return { hosts: { ...this.#hosts }, cluster: this.#cluster };
  }

  /** Marks a step as drafted with nothing to do. Later drafts may need it, and do not wait for it. */
  skip(id: string): void {
    this.#drafted.add(id);
  }

  refuse(id: string, lane: LaneId | undefined, why: string): void {
    this.#drafted.add(id);
    this.#refused.set(id, { id, lane, why });
  }

  /** Refuses a step that may have run long ago, because the step `cause` of its machine is refused. */
  refuseWith(id: string, lane: LaneId, cause: string): void {
    this.#drafted.add(id);
    this.#refused.set(id, { id, lane, why: `needs ${cause}, which is skipped`, isImplied: true });
  }

  /** Probes that the drafts so far need. */
  probes(): readonly ProbeRequest[] {
    return this.#probes;
  }

  /** The planned steps so far, in order. */
  steps(): readonly DeployStep[] {
    return [...this.#steps.values()];
  }

  refused(): readonly RefusedStep[] {
    return [...this.#refused.values()];
  }

  drafted(): Drafted {
    return { steps: [...this.#drafted], undrafted: this.#undrafted.map((need) => ({ ...need, isLate: this.#drafted.has(need.needs) })) };
  }

  plan(desired: string): DeployPlan {
    return { desired, basis: this.#basis.relied(), steps: this.steps(), texts: this.texts.all() };
  }

  #readingOf(facts: View, lane: LaneId | undefined): Reading<View> {
    return readThrough(this.#basis, { facts, observed: this.#observedView(lane), ...(lane !== undefined && { lane }) });
  }

  #view(lane: LaneId | undefined): View {
    return { host: lane === undefined ? unknown('no single host') : hostOf({ hosts: this.#hosts, cluster: this.#cluster }, lane), cluster: this.#cluster };
  }

  #observedView(lane: LaneId | undefined): View {
    return { host: lane === undefined ? unknown('no single host') : hostOf(this.#observed, lane), cluster: this.#observed.cluster };
  }

  #note({ id, needs = [] }: Draft): void {
    this.#undrafted.push(...needs.filter(({ step }) => !this.#drafted.has(step)).map(({ step }) => ({ id, needs: step })));
    this.#drafted.add(id);
  }

  #blockerOf({ needs }: Draft): string | undefined {
    return needs?.find(({ step, when }) => when === 'succeeded' && this.#refused.has(step))?.step;
  }

  /** Plans the offered steps that the draft needs. Returns true if there were any. */
  #takeOffers({ needs = [] }: Draft): boolean {
    const taken = needs.flatMap(({ step }) => this.#offered.get(step) ?? []);
    for (const offered of taken) {
      this.#offered.delete(offered.id);
      this.addMeans(offered);
    }
    return taken.length > 0;
  }

  /** Finds the actions of a draft that are still to be done. Each is judged on the predicted result of those before it. `unseen`: the first that cannot be judged. */
  #judge(draft: Draft): Judged {
    const lane = laneOf(draft);
    const pending: Planned<Action>[] = [];
    let after = this.#view(lane);
    let unseen: string | undefined;
    for (const planned of draft.actions) {
      const bound = kindOf(planned.action);
      const progress = planned.role === 'means' ? 'absent' : bound.progress(this.#readingOf(after, lane));
      if (progress === 'done') continue;
      if (progress === 'unknown') unseen ??= bound.words();
      pending.push(planned);
      if (planned.role === 'goal') after = bound.predict(after);
    }
    return { pending, unseen, after };
  }

  /** Stores the predictions of a planned step. A refused step changes nothing. */
  #keep(draft: Draft, after: View): void {
    const lane = laneOf(draft);
    if (lane !== undefined) this.#hosts[lane] = after.host;
    this.#cluster = after.cluster;
  }

  #toStep(draft: Draft, actions: readonly Planned<Action>[]): DeployStep {
    if (this.#steps.has(draft.id)) throw new Error(`two steps have the id ${draft.id}`);
    const goals = actions.filter(({ role }) => role === 'goal').map(({ action }) => kindOf(action).words());
    return {
      id: draft.id,
      title: draft.title,
      why: whyOf(goals),
      on: draft.on,
      needs: [...this.#held, ...(draft.needs ?? []).filter(({ step }) => !this.#held.some((held) => held.step === step))].filter(({ step }) => this.#steps.has(step)),
      provides: actions.flatMap(({ action }) =>
        kindOf(action)
          .provides()
          .map(({ slot }) => slot.slot),
      ),
      gates: draft.isGated?.(actions) === false ? [] : (draft.gates ?? []),
      actions,
    };
  }

  #refuse(draft: Draft, why: string): false {
    this.refuse(draft.id, laneOf(draft), why);
    return false;
  }
}

function laneOf(draft: Draft): LaneId | undefined {
  return 'lane' in draft.on ? draft.on.lane : undefined;
}

const SHOWN_GOALS = 3;

/** The first unmet goals, as text. The step's actions show all of them. */
function whyOf(goals: readonly string[]): string {
  if (goals.length === 0) return 'other steps need it';
  const more = goals.length - SHOWN_GOALS;
  return `still to do: ${goals.slice(0, SHOWN_GOALS).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}

interface Judged {
  readonly pending: readonly Planned<Action>[];
  readonly unseen: string | undefined;
  readonly after: View;
}

function predicted(actions: readonly Planned<Action>[], view: View): View {
  return actions.reduce((facts, { action }) => kindOf(action).predict(facts), view);
}
