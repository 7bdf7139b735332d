import { AppError } from '../../../src/errors/app-error.ts';
import type { ProbeRequest } from '../../../src/facts/probe-request.ts';
import { hostOf, type Snapshot, type View } from '../../../src/facts/snapshot.ts';
import { known, unknown } from '../../../src/plan/fact.ts';
import type { HostId } from '../../../src/plan/plan.ts';
import { pollUntil, type PollClock } from '../../../src/util/poll.ts';
import { claimsOf, predictAll, type Claim, type Performed } from './claims.ts';
import { isRefuted, type Evidence } from './verdicts.ts';

/** Processes restart and pods move by themselves. So a difference counts only if it lasts this long. */
const HOST_SETTLES_MS = 10_000;
const CLUSTER_SETTLES_MS = 45_000;
const LOOK_EVERY_MS = 2000;
const NO_LOOK = unknown('there was no look');

export interface ComparisonWorld {
  /** Looks never throw. A failed one is an unknown fact. */
  readonly lookAtHost: (hostId: HostId, probes: readonly ProbeRequest[]) => Promise<View['host']>;
  readonly lookAtCluster: () => Promise<View['cluster']>;
  readonly report: (evidence: Evidence) => void;
  readonly clock?: PollClock;
}

export interface ComparedStep {
  readonly id: string;
  readonly hostId: HostId;
  readonly actions: readonly Performed[];
  readonly takesDown: boolean;
}

/** A step whose claims about the cluster wait for a look. */
interface Waiting {
  readonly evidence: Evidence;
  readonly claims: readonly Claim[];
  readonly predictedHost: View['host'];
}

/**
 * Compares the predictions of one run with the machines.
 *
 * It looks at a node right after each step, while the engine still reserves the node. A look at the cluster costs much
 * more, so many steps share one: before a step that could take back their results, and at the end of the run.
 */
export class RunComparison {
  readonly #world: ComparisonWorld;
  readonly #hosts: Record<HostId, View['host']>;
  /** Only predicted, because a look sees parts of the steps that run next to it. */
  #cluster: View['cluster'];
  readonly #running = new Set<ComparedStep>();
  readonly #waiting = new Set<Waiting>();
  #lastLook: Promise<void> = Promise.resolve();
  #isDisturbed = false;

  constructor({ hosts, cluster }: Snapshot, world: ComparisonWorld) {
    this.#hosts = { ...hosts };
    this.#cluster = cluster;
    this.#world = world;
  }

  async beforeStep(step: ComparedStep): Promise<void> {
    this.#running.add(step);
    if ([...this.#waiting].some((waiting) => step.takesDown || this.#takesBack(step, waiting)))
      await this.compareCluster();
  }

  async afterStep(step: ComparedStep): Promise<void> {
    const { id, hostId, actions } = step;
    const host = await this.#lookAtHost(step);
    const before = this.#viewOf(hostId);
    const predicted = predictAll(actions, before);
    this.#hosts[hostId] = refreshed(predicted.host, host);
    this.#cluster = predicted.cluster;
    this.#running.delete(step);
    const evidence = { step: id, actions, before, found: { host, cluster: NO_LOOK } };
    const claims = claimsOf(actions, before).filter(({ reads }) => reads.has('cluster'));
    const waiting = { evidence, claims, predictedHost: predicted.host };
    if (claims.length === 0 || [...this.#running].some((other) => this.#takesBack(other, waiting)))
      this.#world.report(evidence);
    else this.#waiting.add(waiting);
  }

  /** A step has failed or will not run. Nothing predicts the state of the cluster then. */
  noteDisturbance(): void {
    this.#isDisturbed = true;
  }

  /** Judges all steps that wait. Looks follow one another, so that no step overtakes a look that concerns it. */
  compareCluster(): Promise<void> {
    this.#lastLook = this.#lastLook.then(() => this.#judge([...this.#waiting]));
    return this.#lastLook;
  }

  async #judge(due: readonly Waiting[]): Promise<void> {
    if (due.length === 0) return;
    const look = async (): Promise<View['cluster']> => {
      const seen = this.#isDisturbed ? NO_LOOK : await this.#world.lookAtCluster();
      return this.#isDisturbed ? NO_LOOK : seen;
    };
    const differs = (cluster: View['cluster']): boolean =>
      due.some(({ claims, evidence }) => claims.some((claim) => isRefuted(claim, { ...evidence.found, cluster })));
    const cluster = await this.#settled(look, differs, CLUSTER_SETTLES_MS);
    for (const waiting of due) {
      this.#waiting.delete(waiting);
      this.#world.report({ ...waiting.evidence, found: { ...waiting.evidence.found, cluster } });
    }
  }

  async #lookAtHost({ hostId, actions }: ComparedStep): Promise<View['host']> {
    const claims = claimsOf(actions, this.#viewOf(hostId)).filter(({ reads }) => reads.has('host'));
    if (claims.length === 0) return NO_LOOK;
    const probes = claims.flatMap((claim) => claim.probes);
    const differs = (host: View['host']): boolean =>
      claims.some((claim) => isRefuted(claim, { host, cluster: NO_LOOK }));
    return this.#settled(() => this.#world.lookAtHost(hostId, probes), differs, HOST_SETTLES_MS);
  }

  /** The first look that does not differ, or else one after the deadline. */
  async #settled<T>(look: () => Promise<T>, differs: (seen: T) => boolean, deadlineMs: number): Promise<T> {
    const { clock } = this.#world;
    const check = async (): Promise<T | undefined> => {
      const seen = await look();
      return differs(seen) ? undefined : seen;
    };
    try {
      return await pollUntil(check, {
        what: 'the predicted facts',
        deadlineMs,
        everyMs: LOOK_EVERY_MS,
        ...(clock && { clock }),
      });
    } catch (error) {
      if (error instanceof AppError && error.code === 'gate-closed') return look();
      throw error;
    }
  }

  #takesBack({ hostId, actions }: ComparedStep, { claims, predictedHost }: Waiting): boolean {
    const { cluster } = predictAll(actions, this.#viewOf(hostId));
    return claims.some(({ answer, predicted }) => answer({ host: predictedHost, cluster }) !== predicted);
  }

  #viewOf(hostId: HostId): View {
    return { host: hostOf({ hosts: this.#hosts, cluster: this.#cluster }, hostId), cluster: this.#cluster };
  }
}

/** The next step starts from the files and units that were found, so that it does not inherit a wrong prediction. */
function refreshed(predicted: View['host'], found: View['host']): View['host'] {
  if (predicted.state !== 'known' || found.state !== 'known') return predicted;
  const { files, units } = predicted.value;
  return known({
    ...predicted.value,
    files: { ...files, ...found.value.files },
    units: { ...units, ...found.value.units },
  });
}
