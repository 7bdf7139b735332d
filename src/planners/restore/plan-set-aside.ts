import { SET_ASIDE } from '../../actions/kinds/node-set-aside.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import { hostTraces } from '../../facts/join-state.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { KEPT_DIR, RESTORE_MARK, SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import { sha256 } from '../../util/sha256.ts';
import { after } from '../board/step-handle.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { hostIdOfNode } from '../planning/planning.ts';
import { goal, means, type Draft } from '../board/step-types.ts';
import type { ReplacedCluster, Restoration } from '../planning/restoration.ts';

interface Beginning {
  readonly board: DraftBoard;
  /** The facts on which the rest of the plan relies. */
  readonly snapshot: Snapshot;
}

/**
 * Begins a plan. If a backup replaces a cluster on its own machines, that cluster stops first, and the rest is planned
 * for the machines as they are then.
 */
export function beginBoard(
  { snapshot, restoration }: { readonly snapshot: Snapshot; readonly restoration?: Restoration | undefined },
  contexts: readonly NodeContext[],
): Beginning {
  const board = new DraftBoard(snapshot);
  if (restoration === undefined) return { board, snapshot };
  board.look({ probe: 'own-etcd' });
  if (restoration.replaces === undefined) return { board, snapshot };
  planSetAside(board, contexts, restoration.replaces);
  return { board, snapshot: board.predicted() };
}

function planSetAside(
  board: DraftBoard,
  contexts: readonly NodeContext[],
  { keptAs, savedOn, unknownPods }: ReplacedCluster,
): void {
  const saving = (node: string): Draft => ({
    id: 'cluster/save-etcd',
    title: `save etcd in ${SNAPSHOT_DIR}`,
    on: { hostId: toHostId(node) },
    actions: [means({ kind: 'etcd-saved', node, name: keptAs })],
  });
  const saved = savedOn === undefined ? undefined : board.addMeans(saving(savedOn));
  const used = contexts.filter((context) => hostTraces(board.reading(hostIdOfNode(context))) === 'some');
  const steps = used.map((context) => {
    const { name, role } = context.node;
    const step = board.add({
      id: `${name}/set-aside`,
      title: 'stop the old cluster here, and keep its data',
      on: { hostId: hostIdOfNode(context) },
      needs: after(saved),
      actions: [
        means({
          kind: 'node-set-aside',
          node: name,
          role,
          directory: `${KEPT_DIR}/${keptAs}`,
          unknownPods: unknownPods[name] ?? [],
        }),
        goal({ kind: 'kubeadm-reset', node: name, endsCluster: false }),
      ],
    });
    if (role === 'control-plane')
      board.predict(hostIdOfNode(context), (host) => ({ ...host, files: { ...host.files, [RESTORE_MARK]: MARK } }));
    return step;
  });
  const [first] = used;
  if (first === undefined) return;
  const title = 'wait until the old cluster has stopped everywhere';
  // Everything else waits for this step. Otherwise clients could reach both clusters.
  board.hold(
    after(
      board.addMeans({
        id: 'cluster/stopped',
        title,
        on: { hostId: hostIdOfNode(first) },
        needs: after(...steps),
        actions: [],
      }),
    ),
  );
}

const MARK: FileFact = {
  type: 'file',
  sha256: sha256(SET_ASIDE),
  sizeBytes: SET_ASIDE.length,
  mode: '644',
  owner: 'root:root',
  text: SET_ASIDE,
};
