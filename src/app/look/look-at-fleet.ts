import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { compareAuthorities, hasControlPlaneFiles } from '../../facts/decisions/control-plane-authorities.ts';
import { hasReplacedEtcd, survivorsOf } from '../../facts/decisions/replaced-etcd.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { Host } from '../../hosts/host.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { splitWords } from '../../rules/evidence/control-plane-doubts.ts';
import { ChannelOf } from '../../util/channel.ts';
import type { OnProgress } from '../../util/progress.ts';
import { AwaitedMachines } from './awaited-machines.ts';
import { firstWholeAnswer } from './first-whole-answer.ts';

/**
 * For commands that only look: the next control plane is asked about the cluster too if one is silent for this long.
 */
export const HEAD_START_MS = 6000;

/** The result of one look. `V` is the type of the answer about the cluster. */
export interface Seen<V> {
  readonly hosts: Readonly<Record<HostId, Fact<HostFacts>>>;
  readonly cluster: Fact<V>;
  /** See `Snapshot`. */
  readonly spares?: readonly HostId[];
}

export interface FleetLook<V> {
  readonly fleet: ReadonlyMap<HostId, Host>;
  /**
   * Control planes that may be asked about the cluster.
   * They are nodes of the cluster file, never machines that only look like control planes.
   */
  readonly controlPlanes: readonly HostId[];
  /** Asks a machine for its facts, including `CONTROL_PLANE_TRACES`. */
  readonly readHost: (hostId: HostId, host: Host, signal: AbortSignal) => Promise<Fact<HostFacts>>;
  /** Asks a control plane about the cluster. */
  readonly readCluster: (hostId: HostId, host: Host, signal: AbortSignal) => Promise<Fact<V>>;
  readonly signal: AbortSignal;
  /** See `HEAD_START_MS`. Without it, control planes are asked one after another. */
  readonly headStartMs?: number | undefined;
  /**
   * For commands that promise an answer in time. Without it, only the limits of each machine's connection,
   * login and script apply.
   */
  readonly budget?: Budget;
  /** Receives a line with the machines that keep the look waiting. */
  readonly onProgress?: OnProgress | undefined;
  /** Called for each machine when it answers. */
  readonly onHost?: (hostId: HostId, fact: Fact<HostFacts>) => void;
}

type View = Pick<ClusterFacts, 'etcdMembers' | 'via'>;

/**
 * Looks at every machine at once. Meanwhile reads the cluster from the first of `controlPlanes` with a complete answer.
 * If that one has another CA than most control planes, its answer is dropped and the others are asked.
 */
export async function lookAtFleet<V extends View>(look: FleetLook<V>): Promise<Seen<V>> {
  const { fleet, controlPlanes, readHost, onHost } = look;
  using inTime = new InTime(look);
  const arrivals = new ChannelOf<HostId>();
  const stopped: HostId[] = [];
  const looks = [...fleet].map(async ([hostId, host]): Promise<readonly [HostId, Fact<HostFacts>]> => {
    const fact = await inTime.askMachine(hostId, host, (signal) => readHost(hostId, host, signal));
    onHost?.(hostId, fact);
    // Ask those with a running API server first.
    if (controlPlanes.includes(hostId) && fact.state === 'known' && hasControlPlaneFiles(fact.value))
      (runsApiServer(fact.value) ? arrivals : stopped).push(hostId);
    return [hostId, fact];
  });
  const answers = Promise.all(looks);
  answers.then(
    () => {
      for (const hostId of stopped) arrivals.push(hostId);
      arrivals.end();
    },
    (error: unknown) => arrivals.fail(error),
  );
  using early = askEarly(look);
  const first = await (early === undefined
    ? askFirst(look, inTime, arrivals)
    : askFirst({ ...look, readCluster: early.readCluster }, inTime, early.before(arrivals)));
  const hosts: Seen<V>['hosts'] = Object.fromEntries(await answers);
  const { trusted, split } = compareAuthorities(hosts, controlPlanes);
  if (split.length > 0) return { hosts, cluster: unknown(splitWords(split)) };
  const cluster = await fromTrusted(first, { hosts, trusted }, look, inTime);
  return { hosts, cluster, ...(cluster.state === 'known' && { spares: sparesOf(cluster.value, { hosts, trusted }) }) };
}

interface EarlyAnswer<V> extends Disposable, Pick<FleetLook<V>, 'readCluster'> {
  /** Puts that control plane first, unless it has not even accepted the connection by the time of the first other. */
  readonly before: (arrivals: AsyncIterable<HostId>) => AsyncIterable<HostId>;
}

/**
 * Asks one control plane about the cluster before it has answered about itself. Only for commands that look: a run must
 * see the cluster after the scripts that the machine reports as ended.
 */
function askEarly<V>({
  fleet,
  controlPlanes,
  readCluster,
  signal,
  headStartMs,
}: FleetLook<V>): EarlyAnswer<V> | undefined {
  const early = controlPlanes.find((hostId) => fleet.has(hostId));
  const host = early && fleet.get(early);
  if (headStartMs === undefined || early === undefined || host?.isConnected === undefined) return undefined;
  const needless = new AbortController();
  const answer = readCluster(early, host, AbortSignal.any([signal, needless.signal]));
  // The error is thrown where the answer is awaited.
  answer.catch(() => undefined);
  return {
    readCluster: (hostId, other, stop) => {
      if (hostId !== early) return readCluster(hostId, other, stop);
      stop.addEventListener('abort', () => needless.abort(), { once: true });
      return answer;
    },
    before: async function* (arrivals) {
      let isAhead: boolean | undefined;
      for await (const hostId of arrivals) {
        const isFirst = isAhead === undefined;
        isAhead ??= host.isConnected?.() === true;
        if (isFirst && isAhead) yield early;
        if (hostId !== early || !isAhead) yield hostId;
      }
    },
    [Symbol.dispose]: () => needless.abort(),
  };
}

function askFirst<V extends View>(
  { fleet, readCluster, headStartMs }: FleetLook<V>,
  inTime: InTime,
  hostIds: AsyncIterable<HostId> | Iterable<HostId>,
): Promise<Fact<V>> {
  const ask = (hostId: HostId, enough: AbortSignal): Promise<Fact<V>> => {
    const host = fleet.get(hostId);
    if (host === undefined) return Promise.resolve(unknown(`${hostId} is not in the fleet`));
    return inTime.askForCluster(hostId, (signal) => readCluster(hostId, host, AbortSignal.any([signal, enough])));
  };
  // Ask the next one late: on busy machines, a second look makes the first one slower.
  return firstWholeAnswer(hostIds, ask, headStartMs);
}

/** The machines of a look, and the control planes that have passed the vote on the CA. */
interface Vote extends Pick<Seen<unknown>, 'hosts'> {
  readonly trusted: readonly HostId[];
}

/** Those of the trusted control planes for which this is known to hold. */
const trustedWith = ({ hosts, trusted }: Vote, holds: (host: HostFacts) => boolean): readonly HostId[] =>
  trusted.filter((hostId) => {
    const fact = hosts[hostId];
    return fact?.state === 'known' && holds(fact.value);
  });

/** After a recovery, a control plane with the right CA may still serve the former etcd cluster. */
function sparesOf({ via, etcdMembers }: View, vote: Vote): readonly HostId[] {
  const others = trustedWith(vote, hasControlPlaneFiles).filter((hostId) => hostId !== via);
  if (trustedWith(vote, hasReplacedEtcd).length === 0) return others;
  const members = etcdMembers.state === 'known' ? etcdMembers.value : [];
  return others.filter((hostId) => members.some(({ name }) => name === hostId));
}

/**
 * Returns the first answer, unless the CA of its control plane is not the trusted one, or a recovery has
 * replaced its etcd cluster. That is known only after all machines have answered.
 */
async function fromTrusted<V extends View>(
  first: Fact<V>,
  { hosts, trusted }: Vote,
  look: FleetLook<V>,
  inTime: InTime,
): Promise<Fact<V>> {
  if (first.state !== 'known') return first;
  const survivors = survivorsOf(first.value.etcdMembers, hosts, trusted);
  if (survivors.length > 0) return askFirst(look, inTime, survivors);
  const others = trustedWith({ hosts, trusted }, hasControlPlaneFiles);
  // An early answer may come from a machine that has shown no CA.
  if (others.includes(first.value.via)) return first;
  return askFirst(look, inTime, others);
}

/** Whether the machine is a control plane with a running API server. */
export function runsApiServer(host: HostFacts): boolean {
  return hasControlPlaneFiles(host) && host.processes.some(({ name }) => name === 'kube-apiserver');
}

/** The time of a command that promises an answer. */
export interface Budget {
  /** All questions end at this time, about machines and about the cluster. */
  readonly mostMs: number;
  /** Only if machines still answer does the look go on, for this long after each answer. */
  readonly patienceMs: number;
}

interface Timing {
  readonly signal: AbortSignal;
  readonly budget?: Budget;
  readonly onProgress?: OnProgress | undefined;
}

type Question<T> = (signal: AbortSignal) => Promise<Fact<T>>;

/** Asks the questions of one look. Reports for whom it waits, and ends the questions when the budget is used up. */
class InTime implements Disposable {
  /** One for each open question. */
  readonly #watches = new Set<StallWatch>();
  readonly #awaited: AwaitedMachines;
  readonly #stop: AbortSignal;
  readonly #budget: Budget | undefined;
  readonly #startMs = performance.now();

  constructor({ signal, budget, onProgress }: Timing) {
    this.#awaited = new AwaitedMachines(onProgress);
    this.#stop = signal;
    this.#budget = budget;
  }

  askMachine<T>(hostId: HostId, host: Host, question: Question<T>): Promise<Fact<T>> {
    return this.#ask(hostId, question, (within) =>
      host.isConnected?.() === true
        ? { state: 'unknown', why: `it is connected, but slow: no answer ${within}`, code: 'slow' }
        : unknown(`no answer ${within}`),
    );
  }

  askForCluster<T>(hostId: HostId, question: Question<T>): Promise<Fact<T>> {
    return this.#ask(hostId, question, (within) =>
      unknown(`${hostId} did not report the state of the cluster ${within}`),
    );
  }

  [Symbol.dispose](): void {
    this.#awaited[Symbol.dispose]();
  }

  async #ask<T>(hostId: HostId, question: Question<T>, late: (within: string) => Fact<T>): Promise<Fact<T>> {
    const budget = this.#budget;
    if (budget === undefined) return this.#awaited.answerOf(hostId, question(this.#stop));
    using watch = new StallWatch(budget.patienceMs);
    this.#watches.add(watch);
    this.#extend([watch], budget);
    try {
      const fact = await this.#awaited.answerOf(hostId, question(AbortSignal.any([this.#stop, watch.signal])));
      this.#extend(this.#watches, budget);
      return fact;
    } catch (error) {
      if (!watch.signal.aborted || this.#stop.aborted) throw error;
      return late(`within ${budget.mostMs / 1000} s`);
    } finally {
      this.#watches.delete(watch);
    }
  }

  #extend(watches: Iterable<StallWatch>, { mostMs, patienceMs }: Budget): void {
    const moreMs = Math.max(0, this.#startMs + mostMs - performance.now() - patienceMs);
    for (const watch of watches) watch.goesOn(moreMs);
  }
}
