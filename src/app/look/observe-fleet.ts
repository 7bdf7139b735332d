import { AppError } from '../../errors/app-error.ts';
import { LOOK_LIMIT_BYTES } from '../../facts/api/api-lists.ts';
import { overviewScript, clusterScript, etcdScript } from '../../facts/observe/cluster-script.ts';
import { hostScript } from '../../facts/observe/host-script.ts';
import { parseCluster, parseMembers, parseOverviewAnswer } from '../../facts/observe/parse-cluster.ts';
import { parseHost } from '../../facts/observe/parse-host.ts';
import type { ClusterFacts, EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { CONTROL_PLANE_TRACES } from '../../facts/decisions/control-plane-authorities.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { mergeProbes, type ProbeRequest } from '../../facts/probe-request.ts';
import { runsShell } from '../../facts/probes/runs.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Host } from '../../hosts/host.ts';
import { watchedObjects } from '../../parts/lists-of.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { shareEqual } from '../../util/share-equal.ts';
import { firstWholeAnswer } from './first-whole-answer.ts';
import { lookAtFleet, type FleetLook } from './look-at-fleet.ts';
import { unseenFact } from './unseen-fact.ts';
import type { ClusterOverview } from '../../facts/probes/cluster-overview.ts';
import type { Fleet } from '../fleet/fleet.ts';

const HOST_TIMEOUT_MS = 30_000;
const CLUSTER_TIMEOUT_MS = 30_000;
const CLUSTER_LIMITS = { timeoutMs: CLUSTER_TIMEOUT_MS, limitBytes: LOOK_LIMIT_BYTES };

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
  const look = lookFor([...requests, ...CONTROL_PLANE_TRACES]);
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
  return readHost(host, lookFor(requests), signal);
}

interface Look {
  readonly script: string;
  readonly parse: (answer: string) => HostFacts;
}

function lookFor(requests: readonly ProbeRequest[]): Look {
  const probes = mergeProbes(requests);
  // Most facts are the same on all nodes.
  let previous: HostFacts | undefined;
  const parse = (answer: string): HostFacts => {
    previous = shareEqual(parseHost(answer, probes, Date.now()), previous);
    return previous;
  };
  return { script: hostScript(probes, runsShell()), parse };
}

async function readHost(host: Host, { script, parse }: Look, signal: AbortSignal): Promise<Fact<HostFacts>> {
  try {
    let fromMs = Date.now();
    // The wait for a connection would hide a wrong clock of the machine.
    const onSent = (): void => void (fromMs = Date.now());
    const answer = await host.read(script, { signal, timeoutMs: HOST_TIMEOUT_MS, onSent });
    return known({
      ...readable(host, () => parse(answer)),
      lookedAt: { fromMs, untilMs: Date.now() },
    });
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
    throw new AppError(error.code, `${host.target.name}: ${error.message}`, { retry: 'safe', cause: error });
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
      const answer = await fleet.get(via)?.read(overviewScript(), { signal, ...CLUSTER_LIMITS });
      const seen = answer === undefined ? unknown(`${via} is not in the fleet`) : parseOverviewAnswer(answer, via);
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
  const script = etcdScript(servers);
  const seen = await firstWholeAnswer(hostIds, async (hostId) => {
    try {
      const answer = await fleet.get(hostId)?.read(script, { signal, timeoutMs: CLUSTER_TIMEOUT_MS });
      return answer === undefined
        ? unknown(`${hostId} is not in the fleet`)
        : known({ etcdMembers: parseMembers(answer, hostId) });
    } catch (error) {
      return unseenFact(error, signal);
    }
  });
  return seen.state === 'known' ? seen.value.etcdMembers : seen;
}

/** Reads the cluster from one control plane. Unknown, with the reason, if it does not answer. */
export async function readCluster(hostId: HostId, host: Host, signal: AbortSignal): Promise<Fact<ClusterFacts>> {
  try {
    return parseCluster(
      await host.read(clusterScript(watchedObjects()), { signal, ...CLUSTER_LIMITS }),
      hostId,
      watchedObjects(),
    );
  } catch (error) {
    return unseenFact(error, signal);
  }
}
