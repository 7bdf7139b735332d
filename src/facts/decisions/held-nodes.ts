import type { Role } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { joinState } from '../join-state.ts';
import { hostOf, type Snapshot } from '../snapshot.ts';
import { isNodeDown } from './down-nodes.ts';

type Nodes = readonly { readonly name: string; readonly role: Role; readonly isHeld?: true }[];

/**
 * The nodes that `apply` leaves alone. A new machine joins first, so its hold starts afterwards.
 * A machine that somebody has taken out of its cluster is not new, and stays out of a restored cluster too.
 */
export function heldNodes(nodes: Nodes, snapshot: Snapshot): ReadonlySet<string> {
  const { cluster } = snapshot;
  const isInForce = ({ name, role }: Nodes[number]): boolean => {
    const view = { host: hostOf(snapshot, toHostId(name)), cluster };
    const state = joinState(name, role, { read: (key) => key.pick(view) });
    if (state === 'absent') return view.host.state === 'known' && view.host.value.isFormerMember === true;
    return cluster.state === 'known' && state !== 'partial';
  };
  return new Set(nodes.filter((node) => node.isHeld === true && isInForce(node)).map(({ name }) => name));
}

/** Nodes on hold, and `skipped` ones, whose pods may never become ready. */
export function heldAndDown(
  nodes: Nodes,
  snapshot: Snapshot,
  skipped?: ReadonlyMap<string, unknown>,
): readonly string[] {
  return nodes.flatMap(({ name, isHeld }) =>
    (isHeld ?? skipped?.has(name)) === true && isNodeDown(snapshot, name) ? name : [],
  );
}
