import { departedOf } from '../../facts/departed-nodes.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { StepHandle } from '../board/step-handle.ts';
import type { Removal } from '../changes/departures.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';

const knownKey = clusterKey('machines that were left as they are', departedOf, (nodes) => Object.keys(nodes).join(' '));

/**
 * Drafts a note about machines that stay as they are, before their Node objects are deleted.
 * If the file has the address of such a machine again, the note loses it.
 */
export function planDeparted(board: DraftBoard, removals: readonly Removal[], wanted: Cluster['nodes']): StepHandle {
  const known = board.read(undefined, knownKey) ?? {};
  const found = removals.flatMap(({ node, abandoned }) =>
    abandoned === undefined ? [] : [[node, abandoned] as const],
  );
  const taken = new Set<string>(wanted.map(({ name, address }) => address.openFor(name)));
  const nodes = Object.fromEntries([...Object.entries(known), ...found].filter(([, address]) => !taken.has(address)));
  return board.add({
    id: 'cluster/departed',
    title: 'record machines that stay as they are',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'departed-nodes', nodes })],
  });
}
