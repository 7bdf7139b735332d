import { AppError } from '../../errors/app-error.ts';
import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Fact } from '../../plan/fact.ts';
import type { LaneId } from '../../plan/plan.ts';
import { pollUntil } from '../../util/poll.ts';
import type { ApiReadiness } from './api-readiness.ts';
import { readinessOf } from './api-readiness.ts';
import type { PollClock } from '../../util/poll.ts';
import { askForMembers, askForOverview } from './observe-fleet.ts';
import type { Fleet } from './observe-fleet.ts';
import type { ClusterOverview } from '../../facts/probes/cluster-overview.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { sharedLook } from './shared-look.ts';

/** Enough time for an API server to start, or for its etcd to elect a leader. */
const PICK_DEADLINE_MS = 60_000;

/** Steps often start right after one another. For this long, they all rely on one answer of a ready API server. */
const READY_FOR_MS = 1000;

interface PickOptions {
  readonly deadlineMs?: number;
  /** A control plane to leave out. */
  readonly except?: string | undefined;
  /** Called once if no API server is ready at first. */
  readonly onWaiting?: (why: string, mostMs: number) => void;
}

/** Finds a control plane that answers during a run. Any will do, and the one that answered last is asked first. */
export class ClusterReader {
  readonly #fleet: Fleet;
  readonly #clock: PollClock | undefined;
  /** In the order in which they are asked. */
  #lanes: readonly LaneId[];
  /** Control planes that are being asked whether they are ready. Steps that start together share the answer. */
  readonly #asked = new Map<LaneId, Promise<ApiReadiness>>();
  readonly #readyAtMs = new Map<LaneId, number>();

  constructor(fleet: Fleet, controlPlanes: readonly LaneId[], snapshot: Snapshot, clock?: PollClock) {
    this.#fleet = fleet;
    this.#clock = clock;
    this.#lanes = controlPlanes;
    if (snapshot.cluster.state === 'known') this.#prefer(snapshot.cluster.value.via);
  }

  get controlPlanes(): readonly LaneId[] {
    return this.#lanes;
  }

  /** Reads nodes, API servers and etcd from the first control plane with a complete answer. */
  readonly read: (signal: AbortSignal) => Promise<Fact<ClusterOverview>> = sharedLook(async (signal) => {
    const fact = await askForOverview(this.#lanes, this.#fleet, signal);
    if (fact.state === 'known') this.#prefer(fact.value.via);
    return fact;
  });

  /** Reads only the members of etcd, which is faster. */
  members(signal: AbortSignal): Promise<Fact<readonly EtcdMemberFact[]>> {
    return askForMembers(this.#lanes, this.#fleet, signal);
  }

  /**
   * Returns a control plane whose own API server is ready, if possible an idle one. Waits if none is ready. Throws `cluster-unreachable` if none is ready in
   * time.
   */
  async pick(signal: AbortSignal, busy: ReadonlySet<LaneId>, { deadlineMs = scaled(PICK_DEADLINE_MS), except, onWaiting = () => undefined }: PickOptions = {}): Promise<LaneId> {
    // If another step is asking a control plane, it will probably take it.
    const load = (lane: LaneId): number => (busy.has(lane) ? 2 : Number(this.#asked.has(lane)));
    const idleFirst = this.#lanes.filter((lane) => lane !== except).sort((a, b) => load(a) - load(b));
    try {
      const ready = await this.#firstReady(idleFirst, signal);
      if (ready !== undefined) return ready;
      onWaiting('no API server is ready', deadlineMs);
      const time = this.#clock === undefined ? {} : { clock: this.#clock };
      return await pollUntil(() => this.#firstReady(idleFirst, signal), { what: 'a ready API server', deadlineMs, signal, ...time });
    } catch (error) {
      if (!(error instanceof AppError) || error.code !== 'gate-closed') throw error;
      throw new AppError('cluster-unreachable', `no API server is ready on ${this.#lanes.join(', ')} (waited ${deadlineMs / 1000} s)`, { retry: 'safe' });
    }
  }

  async #firstReady(lanes: readonly LaneId[], signal: AbortSignal): Promise<LaneId | undefined> {
    for (const lane of lanes) {
      if (this.#nowMs() - (this.#readyAtMs.get(lane) ?? -Infinity) < READY_FOR_MS) return lane;
      if ((await this.#readinessOf(lane, signal)) !== 'ready') continue;
      this.#readyAtMs.set(lane, this.#nowMs());
      return lane;
    }
    return undefined;
  }

  #nowMs(): number {
    return this.#clock?.now() ?? performance.now();
  }

  #readinessOf(lane: LaneId, signal: AbortSignal): Promise<ApiReadiness> {
    const ask = (): Promise<ApiReadiness> => readinessOf(this.#fleet.get(lane), undefined, signal);
    const running = this.#asked.get(lane);
    // A stop ends the question of another step, but steps that clean up continue.
    if (running !== undefined) return running.catch(ask);
    const answer = ask().finally(() => this.#asked.delete(lane));
    this.#asked.set(lane, answer);
    return answer;
  }

  #prefer(lane: LaneId): void {
    this.#lanes = [lane, ...this.#lanes.filter((other) => other !== lane)];
  }
}
