import { ownEtcdKey } from '../../../facts/keys.ts';
import { knownHosts, type Snapshot } from '../../../facts/snapshot.ts';
import type { HostId } from '../../../plan/plan.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import type { RecoveryObstacle } from './judge-members.ts';

/** Workers check an API server every 5 s, and three times before it counts as down. */
const CHECKS_SECONDS = 30;
const MINUTE_SECONDS = 60;

/**
 * Why the cluster still works, although this workstation reaches no API server: a control plane has a leader, or the
 * API proxy of a node still reaches an API server. To recover then would make two clusters of one.
 * `unusable` control planes do not count, because a member that has started empty leads itself.
 */
export function whyServing(
  board: DraftBoard,
  hostIds: readonly HostId[],
  unusable: ReadonlySet<string>,
): RecoveryObstacle | undefined {
  for (const hostId of hostIds) {
    const etcd = board.read(hostId, ownEtcdKey);
    const served = etcd?.upstreams.find(({ name, isReady }) => isReady && !unusable.has(name));
    if (served !== undefined)
      return {
        why: `the cluster still works: ${hostId} reaches the API server of ${served.name}`,
        hint: `make ${served.name} reachable for this workstation, and run kubewright status`,
      };
    if (etcd?.hasLeader === true && !unusable.has(hostId))
      return {
        why: `etcd works: the member on ${hostId} has a leader. Only the API server does not answer`,
        hint:
          `look at the log of the API server on ${hostId}: ` +
          'crictl logs $(crictl ps -a -q --name kube-apiserver | head -n 1)',
      };
  }
  return undefined;
}

/**
 * Whether something still answered a moment ago. API proxies and members of etcd need some seconds to notice a failure.
 */
export function isJustFailing(snapshot: Snapshot, unusable: ReadonlySet<string>): boolean {
  return (
    snapshot.cluster.state !== 'known' &&
    knownHosts(snapshot).some(
      ([hostId, { ownEtcd }]) =>
        (ownEtcd?.hasLeader === true && !unusable.has(hostId)) ||
        ownEtcd?.upstreams.some(({ name, isReady }) => isReady && !unusable.has(name)) === true,
    )
  );
}

/**
 * Unreachable control planes whose API server worked longer than the one of the survivor. Etcd continued there without
 * the survivor, so their data is more recent. The API proxies of all nodes have watched them.
 */
export function newerThan(survivor: string, unreachable: readonly string[], snapshot: Snapshot): readonly string[] {
  return unreachable.flatMap((name) => {
    const leads = knownHosts(snapshot).flatMap(([, { ownEtcd }]) => {
      const since = (wanted: string): number | undefined =>
        ownEtcd?.upstreams.find((upstream) => upstream.name === wanted)?.seconds;
      const [own, other] = [since(survivor), since(name)];
      return own === undefined || other === undefined ? [] : [own - other];
    });
    const most = Math.max(0, ...leads);
    if (most <= CHECKS_SECONDS) return [];
    const long = most < 2 * MINUTE_SECONDS ? `${most} seconds` : `${Math.round(most / MINUTE_SECONDS)} minutes`;
    return [
      `${name} has more recent data than ${survivor}: its API server worked for ${long} after the one of ${survivor} had stopped`,
    ];
  });
}

/** One line for each control plane. */
export function memberLines(names: readonly string[], { hosts }: Snapshot): readonly string[] {
  return names.map((name) => {
    const fact = hosts[name as HostId];
    if (fact?.state !== 'known') return `${name}: cannot be reached`;
    const { ownEtcd } = fact.value;
    if (ownEtcd?.log === undefined) return `${name}: has no data of etcd`;
    const { term, committed } = ownEtcd.log;
    const running = ownEtcd.hasLeader ? 'runs, and has a leader' : 'runs, but has no leader';
    return `${name}: has data of etcd up to term ${term}, index ${committed}. etcd ${ownEtcd.isAnswering ? running : 'does not answer'}`;
  });
}
