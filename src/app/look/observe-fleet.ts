import { AppError } from '../../errors/app-error.ts';
import { clusterReads, clusterScript, etcdScript } from '../../facts/observe/cluster-script.ts';
import { hostScript } from '../../facts/observe/host-script.ts';
import { parseCluster, parseMembers, parseOverviewAnswer } from '../../facts/observe/parse-cluster.ts';
import { parseHost } from '../../facts/observe/parse-host.ts';
import type { ClusterFacts, EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { CONTROL_PLANE_TRACES } from '../../facts/decisions/control-plane-authorities.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { mergeProbes, type ProbeRequest } from '../../facts/probe-request.ts';
import { runsShell } from '../../facts/probes/runs.ts';
import type { Question } from '../../facts/question.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Host } from '../../hosts/host.ts';
import { watchedObjects } from '../../parts/lists-of.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { shareEqual } from '../../util/share-equal.ts';
import { askNode } from '../fleet/ask-node.ts';
import { firstWholeAnswer } from './first-whole-answer.ts';
import { lookAtFleet, type FleetLook } from './look-at-fleet.ts';
import { unseenFact } from './unseen-fact.ts';
import { OVERVIEW_READS, type ClusterOverview } from '../../facts/probes/cluster-overview.ts';
import type { Fleet } from '../fleet/fleet.ts';

const HOST_TIMEOUT_MS = 30_000;
const CLUSTER_TIMEOUT_MS = 30_000;

const clusterQuestion = (via: HostId): Question<Fact<ClusterFacts>> => ({
  id: 'cluster',
  script: clusterScript(),
  reads: clusterReads(watchedObjects()),
  parse: (answer, fromApi) => parseCluster(answer, via, watchedObjects(), fromApi),
  timeoutMs: CLUSTER_TIMEOUT_MS,
});

const overviewQuestion = (via: HostId): Question<Fact<ClusterOverview>> => ({
  id: 'overview',
  script: etcdScript(),
  reads: OVERVIEW_READS,
  parse: (answer, fromApi) => parseOverviewAnswer(answer, via, fromApi),
  timeoutMs: CLUSTER_TIMEOUT_MS,
});

const membersQuestion = (via: HostId, servers?: readonly string[]): Question<Fact<readonly EtcdMemberFact[]>> => ({
  id: 'etcd-members',
  script: etcdScript(servers),
  parse: (answer) => parseMembers(answer, via),
  timeoutMs: CLUSTER_TIMEOUT_MS,
  servers,
});

/**
 * Looks at every host in one round trip each. Reads the cluster in one more,
 * through one of `controlPlanes` that answers.
 */
export async function observeFleet(
  fleet: Fleet,
  requests: readonly ProbeRequest[],
  {
    signal,
    ...options
  }: Pick<FleetLook<ClusterFacts>, 'controlPlanes' | 'signal' | 'headStartMs' | 'onHost' | 'onProgress'>,
): Promise<Snapshot> {
  // Merged once for all hosts, because a plan for many machines repeats the same requests many times.
  const look = hostQuestion([...requests, ...CONTROL_PLANE_TRACES]);
  return lookAtFleet({
    ...options,
    fleet,
    signal,
    readHost: (_hostId, host, stop) => readHost(host, look, stop),
    readCluster,
  });
}

/** Facts of one host. An unreachable machine is a fact too. */
export function observeHost(
  host: Host,
  requests: readonly ProbeRequest[],
  signal: AbortSignal,
): Promise<Fact<HostFacts>> {
  return readHost(host, hostQuestion(requests), signal);
}

function hostQuestion(requests: readonly ProbeRequest[]): Question<HostFacts> {
  const probes = mergeProbes(requests);
  // Most facts are the same on all nodes.
  let previous: HostFacts | undefined;
  const parse = (answer: string): HostFacts => {
    previous = shareEqual(parseHost(answer, probes, Date.now()), previous);
    return previous;
  };
  return { id: 'host', script: hostScript(probes, runsShell()), parse, timeoutMs: HOST_TIMEOUT_MS, probes };
}

async function readHost(host: Host, question: Question<HostFacts>, signal: AbortSignal): Promise<Fact<HostFacts>> {
  try {
    let fromMs = Date.now();
    // The wait for a connection would hide a wrong clock of the machine.
    const onSent = (): void => void (fromMs = Date.now());
    const parse = (answer: string): HostFacts => readable(host, () => question.parse(answer));
    const facts = await askNode(host, { ...question, parse }, signal, onSent);
    return known({ ...facts, lookedAt: { fromMs, untilMs: Date.now() } });
  } catch (error) {
    return unseenFact(error, signal);
  }
}

/** Adds the name of the machine to errors of the parser. */
function readable<T>(host: Host, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    throw new AppError(error.code, `${host.target.name}: ${error.message}`, {
      hint: error.hint,
      retry: 'safe',
      cause: error,
    });
  }
}

/** Reads the overview from the first of these control planes with a complete answer. */
export function askForOverview(
  hostIds: readonly HostId[],
  fleet: Fleet,
  signal: AbortSignal,
): Promise<Fact<ClusterOverview & Pick<ClusterFacts, 'via'>>> {
  return firstWholeAnswer(hostIds, async (via) => {
    try {
      const host = fleet.get(via);
      const seen = host ? await askNode(host, overviewQuestion(via), signal) : unknown(`${via} is not in the fleet`);
      return seen.state === 'known' ? known({ ...seen.value, via }) : seen;
    } catch (error) {
      return unseenFact(error, signal);
    }
  });
}

/** Asks these control planes for the members of etcd, until one answers. */
export async function askForMembers(
  hostIds: readonly HostId[],
  fleet: Fleet,
  signal: AbortSignal,
  servers?: readonly string[],
): Promise<Fact<readonly EtcdMemberFact[]>> {
  const seen = await firstWholeAnswer(hostIds, async (hostId) => {
    try {
      const host = fleet.get(hostId);
      return host === undefined
        ? unknown(`${hostId} is not in the fleet`)
        : known({ etcdMembers: await askNode(host, membersQuestion(hostId, servers), signal) });
    } catch (error) {
      return unseenFact(error, signal);
    }
  });
  return seen.state === 'known' ? seen.value.etcdMembers : seen;
}

/** Reads the cluster from one control plane. Unknown, with the reason, if it does not answer. */
export async function readCluster(hostId: HostId, host: Host, signal: AbortSignal): Promise<Fact<ClusterFacts>> {
  try {
    return await askNode(host, clusterQuestion(hostId), signal);
  } catch (error) {
    return unseenFact(error, signal);
  }
}
