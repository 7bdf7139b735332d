import { recordOn } from '../../../facts/adoption/adoption-record.ts';
import { adoptionStateKey } from '../../../facts/adoption/adoption-state.ts';
import { knownHosts, type Snapshot } from '../../../facts/snapshot.ts';
import { foundNetworkOf } from '../../../facts/found-network.ts';
import type { ClusterWide } from '../../../model/cluster.ts';
import { isWithinRange } from '../../../model/ranges.ts';
import { DraftBoard } from '../../../planners/board/draft-board.ts';
import { after } from '../../../planners/board/step-handle.ts';
import { CONTROL_PLANES, goal, type DeployPlan } from '../../../planners/board/step-types.ts';

/**
 * Plans the end of the time in which an adoption can be undone.
 * The cluster records that first, because `--undo` needs the files of every node. Pure.
 */
export function planFinish(snapshot: Snapshot, wide: ClusterWide, desired: string): DeployPlan {
  const board = new DraftBoard(snapshot);
  const on = { anyOf: CONTROL_PLANES } as const;
  const isOpen = board.read(undefined, adoptionStateKey) === 'converted';
  const closed = isOpen
    ? board.add({
        id: 'cluster/end-undo',
        title: 'make the adoption final',
        on,
        actions: [goal({ kind: 'adoption-state', state: 'finishing' })],
      })
    : undefined;
  const otherDns = serversOutside(snapshot, wide);
  const nodes = knownHosts(snapshot).map(([hostId, host]) =>
    board.add({
      id: `${hostId}/finish-adoption`,
      title: 'delete the old units and files',
      on: { hostId },
      needs: after(closed),
      actions: [
        goal({
          kind: 'adoption-closed',
          how: 'finished',
          hadEtcdUnit: recordOn(host)?.hadEtcdUnit === true,
          ...(recordOn(host)?.etcd === 'leaves' && { hasLeftEtcd: true as const, node: hostId }),
          ...(otherDns.length > 0 && { otherDns }),
        }),
      ],
    }),
  );
  board.add({
    id: 'cluster/finish-adoption',
    title: 'delete the old shared settings',
    on,
    needs: after(closed, ...nodes),
    actions: [goal({ kind: 'adoption-state', state: 'finished' })],
  });
  return board.plan(desired);
}

/** DNS servers of pods that are neither a service nor a cache, as with Kubespray's `manual_dns_server`. */
function serversOutside({ cluster }: Snapshot, { dns, network }: ClusterWide): readonly string[] {
  const { agents = [] } = foundNetworkOf(cluster) ?? {};
  const caches = new Set(agents.flatMap(({ addresses = [] }) => addresses));
  return (dns?.clusterDNS ?? []).filter((server) => !caches.has(server) && !isWithinRange(server, network.serviceCIDR));
}
