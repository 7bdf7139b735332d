import { statusJson, type StatusJson } from '../../contract/status.ts';
import type { StatusView } from '../../facts/observe/status-view.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { doubtsAbout } from '../../rules/evidence/control-plane-doubts.ts';
import { endpointServer, expectedOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { runningScripts } from '../locks/collect-runs.ts';
import { isOursAndDead } from '../locks/lock-owner.ts';
import type { Fleet, Reach } from '../fleet/fleet.ts';
import { observeStatus, type StatusSnapshot, STATUS_LOOK_MS } from '../look/observe-status.ts';
import { journalDirectory, lastRun, unreadWords } from '../journal/run-journal.ts';
import { departedOf, type DepartedNodes } from '../../facts/departed-nodes.ts';
import { lookAtDeparted, type ReturnedMachine } from '../look/look-at-departed.ts';
import { nodeStatuses, returnedStatus, statusProbes } from '../look/status-nodes.ts';
import { observeAddonHealth } from './observe-addons.ts';
import { outsideAccessOf } from './outside-access.ts';
import { withOperatorHealth } from '../../addons/facts/addon-health.ts';
import { commandEndOf } from '../journal/command-end.ts';
import { failedChecksOf } from '../journal/failed-checks.ts';
import { isOutOfTime } from '../look/unseen-fact.ts';
import { scaled, timeoutFactor, moreTimeHint } from '../../hosts/timeout-factor.ts';
import { findingOfDamage } from '../../rules/damage/damage-findings.ts';
import { damageProbes } from '../../rules/damage/suspects.ts';
import { diagnoseDamage } from '../damage/diagnose-damage.ts';
import { clusterHost } from '../fleet/api-servers.ts';

export interface StatusRequest {
  readonly cluster: Cluster;
  /** Nodes whose address is only a stand-in. */
  readonly unanswered?: readonly string[] | undefined;
  readonly fleet: Fleet;
  /** Without it, machines of removed nodes are not looked for. */
  readonly reach?: Reach;
  readonly signal: AbortSignal;
}

/** Leaves half a second for closing the connections. */
const ANSWER_MS = 9500;
/** How long to look for machines of removed nodes. */
const [LEAST_FOR_DEPARTED_MS, MOST_FOR_DEPARTED_MS] = [500, 2000];

/**
 * The current state of a cluster, as far as it can be seen within ten seconds.
 * Takes one round trip to each machine and one more to a control plane, and asks nodes that look ill why.
 * Changes nothing.
 */
export async function clusterStatus({
  cluster,
  unanswered = [],
  fleet,
  reach,
  signal,
}: StatusRequest): Promise<StatusJson> {
  const expected = expectedOf(cluster);
  const roles = new Map(cluster.nodes.map(({ name, role }) => [toHostId(name), role]));
  const startMs = performance.now();
  const snapshot = await observeStatus({
    fleet,
    controlPlanes: controlPlaneIds(cluster.nodes),
    probes: (hostId) => [...statusProbes(roles.get(hostId) ?? 'worker'), ...damageProbes],
    signal,
  });
  // Without the user's factor, which hosts add themselves.
  const leftMs = Math.max(LEAST_FOR_DEPARTED_MS, ANSWER_MS - (performance.now() - startMs) / timeoutFactor());
  const patienceMs = scaled(Math.min(MOST_FOR_DEPARTED_MS, leftMs));
  const departed = departedNodes(expected, snapshot);
  const seen = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined;
  const host = clusterHost(fleet, snapshot);
  const [returned, addons, { damages }] = await Promise.all([
    reach === undefined
      ? []
      : lookAtDeparted(departed, reach, { signal, patienceMs, probes: statusProbes('control-plane') }),
    host === undefined ? [] : observeAddonHealth({ cluster, host, records: seen?.addonRecords ?? {}, signal }, leftMs),
    diagnoseDamage({ snapshot }, { cluster, fleet, signal, timeoutMs: leftMs }),
  ]);
  const status = statusOf(expected, snapshot, {
    now: new Date(),
    returned,
    ...lastRunOf(journalDirectory(cluster.wide.name)),
  });
  return {
    ...status,
    nodes: status.nodes.map((node) => (unanswered.includes(node.name) ? { ...node, address: undefined } : node)),
    endpoint: { ...status.endpoint, ...outsideAccessOf(cluster.wide, snapshot) },
    ...(seen !== undefined && addons.length > 0 && { addons: withOperatorHealth(addons, seen) }),
    ...(damages.length > 0 && { faults: damages.map((damage) => findingOfDamage(damage)) }),
  };
}

/** Machines of removed nodes that `status` does not show anyway. Another machine may have the name by now. */
function departedNodes({ nodes }: ExpectedCluster, { cluster }: StatusSnapshot): DepartedNodes {
  if (cluster.state !== 'known') return {};
  const registered = Object.values(cluster.value.nodes).filter(({ name }) => !nodes.some((node) => node.name === name));
  const known = new Set([
    ...nodes.map(({ address }) => address),
    ...registered.flatMap(({ internalIPs }) => internalIPs),
  ]);
  const departed = departedOf({ configMaps: cluster.value.configMaps ?? {} });
  return Object.fromEntries(Object.entries(departed).filter(([, address]) => !known.has(address)));
}

/** Converts what was seen to JSON. */
export function statusOf(
  expected: ExpectedCluster,
  snapshot: StatusSnapshot,
  {
    now,
    returned = [],
    lastRun,
    lastRunUnread,
  }: LastRunSeen & { readonly now: Date; readonly returned?: readonly ReturnedMachine[] },
): StatusJson {
  const seen = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined;
  return statusJson({
    cluster: expected.name,
    time: now.toISOString(),
    kubernetes: seen?.version ?? null,
    via: seen?.via ?? null,
    endpoint: { server: endpointServer(expected), apiServers: apiServersOf(seen, expected) },
    nodes: [...nodeStatuses(expected, snapshot, now), ...returned.map((machine) => returnedStatus(machine, now))],
    etcd: membersOf(seen),
    ...(expected.snapshotsEveryHours !== undefined && { snapshotsEveryHours: expected.snapshotsEveryHours }),
    ...(expected.uploadsTo !== undefined && { uploadsTo: expected.uploadsTo }),
    lastRun,
    ...(lastRunUnread !== undefined && { lastRunUnread }),
    locks: knownHosts(snapshot).flatMap(([node, { lock }]) =>
      lock?.isHeld === true
        ? [
            {
              node,
              owner: lock.owner,
              runId: lock.runId,
              since: lock.since,
              expires: lock.expires,
              ...(isOursAndDead(lock.owner) && { ended: true as const }),
            },
          ]
        : [],
    ),
    working: runningScripts(snapshot).map(({ hostId, run }) => ({ node: hostId, step: run.stepId })),
    ...timedOutOf(expected, snapshot),
    unknown: unseenOf(expected, snapshot),
  });
}

/** A machine that accepts no connection is not slow. */
function timedOutOf({ nodes }: ExpectedCluster, snapshot: StatusSnapshot): Pick<StatusJson, 'timedOut'> {
  const { cluster } = snapshot;
  const slow = nodes.filter(({ name }) => {
    const fact = hostOfNode(snapshot, name);
    return fact.state !== 'known' && fact.code === 'slow';
  });
  const hidesCluster =
    cluster.state !== 'known' && (isOutOfTime(cluster) || slow.some(({ role }) => role === 'control-plane'));
  const members = cluster.state === 'known' ? cluster.value.etcdMembers : cluster;
  const isLate = slow.length > 0 || (members.state !== 'known' && isOutOfTime(members));
  return isLate ? { timedOut: { seconds: scaled(STATUS_LOOK_MS) / 1000, hidesCluster, hint: moreTimeHint() } } : {};
}

/** Names of the nodes whose addresses the service `kubernetes` has. */
function apiServersOf(seen: StatusView | undefined, { nodes }: ExpectedCluster): readonly string[] {
  return (seen?.apiEndpoints ?? [])
    .map((address) => nodes.find((node) => node.address === address)?.name ?? address)
    .sort();
}

function membersOf(seen: StatusView | undefined): StatusJson['etcd'] {
  if (seen?.etcdMembers.state !== 'known') return [];
  return seen.etcdMembers.value.map(
    ({ id, name, peerURLs: [peerURL], isLeader, isLearner, isHealthy, database, alarms = [] }) => ({
      id,
      name,
      leader: isLeader,
      learner: isLearner,
      healthy: isHealthy,
      alarms,
      ...(name === '' && peerURL !== undefined && { address: new URL(peerURL).hostname }),
      ...(database !== undefined && { database }),
    }),
  );
}

function unseenOf({ nodes }: ExpectedCluster, snapshot: StatusSnapshot): StatusJson['unknown'] {
  const { cluster } = snapshot;
  const hosts = [
    ...nodes.flatMap(({ name, isHeld }) => {
      const fact = hostOfNode(snapshot, name);
      return fact.state === 'known' || isHeld === true ? [] : [{ node: name, what: 'the machine', why: fact.why }];
    }),
    ...doubtsAbout(nodes, snapshot).map(({ node, evidence }) => ({ node, what: 'its identity', why: evidence })),
  ];
  if (cluster.state !== 'known') return [...hosts, { what: 'nodes and etcd members', why: cluster.why }];
  const { etcdMembers } = cluster.value;
  return etcdMembers.state === 'known' ? hosts : [...hosts, { what: 'etcd members', why: etcdMembers.why }];
}

type LastRunSeen = Pick<StatusJson, 'lastRun' | 'lastRunUnread'>;

/**
 * The last run according to the journals in a directory.
 * A journal that cannot be read does not end the command, and is reported.
 */
export function lastRunOf(directory: string): LastRunSeen {
  try {
    const found = lastRun(directory);
    if (found === undefined) return { lastRun: null };
    const { startedAt, command = null, finished, unfinished, path } = found;
    // After its steps, a command may still check the cluster or plan its next part.
    const isOpen = finished?.result === 'succeeded' && commandEndOf(path) === 'open';
    return {
      lastRun: {
        startedAt,
        command,
        result: isOpen ? null : (finished?.result ?? null),
        stepsRun: finished?.stepsRun ?? null,
        unfinished,
        ...failedChecksOf(path),
        journal: path,
      },
    };
  } catch (error) {
    return { lastRun: null, lastRunUnread: unreadWords(directory, error) };
  }
}
