import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Gate } from '../board/step-types.ts';
import type { Planning } from '../planning/planning.ts';

/** A member that has just started may need a moment to answer. */
const DEADLINE_MS = 60_000;

const registeredKey = clusterKey(
  'control planes with a Node object',
  ({ nodes }) => Object.values(nodes).flatMap(({ name, isControlPlane }) => (isControlPlane ? [name] : [])),
  (names) => names.join(' '),
);

/** Stops an upgrade if the new etcd of the control plane before has other members than the rest. */
export function agreementGate({ board }: Planning, controlPlanes: readonly NodeContext[]): Gate {
  return {
    gate: 'etcd-agreed',
    nodes: controlPlanes.map(({ node }) => node.name),
    registered: board.read(undefined, registeredKey) ?? [],
    deadlineMs: DEADLINE_MS,
  };
}
