import type { Action } from '../../actions/action.ts';
import type { Disruption } from '../../actions/disruption.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { Planned } from '../../plan/plan.ts';
import { means, type Draft, type Gate, type TurnOnControlPlane, type ServingNode } from './step-types.ts';

/** What a step gets because of what it disrupts. */
export interface Guard {
  readonly takesDown: readonly string[];
  readonly gates: readonly Gate[];
  /** Actions that come before the step's own. */
  readonly first: readonly Planned<Action>[];
}

interface Danger {
  readonly takesDown: readonly string[];
  readonly needsQuorum?: true;
  readonly needsOtherServer?: true;
}

/** An API server uses only the member next to it, so it stops with that one. */
const WITH_ETCD = ['etcd', 'kube-apiserver'];

const DANGERS: Readonly<Record<Disruption, Danger>> = {
  etcd: { takesDown: WITH_ETCD, needsQuorum: true, needsOtherServer: true },
  'kube-apiserver': { takesDown: ['kube-apiserver'], needsOtherServer: true },
  // These elect another leader.
  'kube-controller-manager': { takesDown: ['kube-controller-manager'] },
  'kube-scheduler': { takesDown: ['kube-scheduler'] },
  // Its repair comes before that of API servers, so it must not wait for them.
  runtime: { takesDown: WITH_ETCD, needsQuorum: true },
  // Joins and removals have gates of their own, which count the members afterwards.
  membership: { takesDown: WITH_ETCD },
};

/**
 * Decides what a step takes down, and what must hold before.
 * Throws if a step would restart etcd or an API server outside its turn.
 */
export function guardOf({ id, turn, disrupts = [], ...draft }: Draft, pending: readonly Planned<Action>[]): Guard {
  const all = new Set([...disrupts, ...pending.flatMap(({ action }) => kindOf(action).disrupts())]);
  // Workers and machines that are not nodes yet have a runtime too.
  if (turn === undefined) all.delete('runtime');
  const dangers = [...all].map((disruption) => DANGERS[disruption]);
  const takesDown = [...new Set(dangers.flatMap((danger) => danger.takesDown))];
  const [needsQuorum, needsOtherServer] = [
    [draft, ...dangers].some((danger) => danger.needsQuorum),
    dangers.some((danger) => danger.needsOtherServer),
  ];
  if (turn === undefined && needsOtherServer)
    throw new Error(`${id} takes down ${takesDown.join(' and ')}, so it must be drafted in its turn`);
  // A single control plane has no others that could serve in the meantime.
  if (turn === undefined || turn.others.length === 0) return { takesDown, gates: [], first: [] };
  return {
    takesDown,
    gates: [...(needsQuorum ? [quorumGate(turn)] : []), ...(needsOtherServer ? otherServerGates(turn) : [])],
    first: [
      ...(needsOtherServer ? addressHandover(turn.own) : []),
      ...(all.has('etcd') ? [means({ kind: 'etcd-handed-over', node: turn.own.node })] : []),
    ],
  };
}

function addressHandover({ node, virtualAddress }: ServingNode): readonly Planned<Action>[] {
  return virtualAddress === undefined ? [] : [means({ kind: 'address-handed-over', node })];
}

function quorumGate({ own: { node, peerURL }, gateDeadlineMs }: TurnOnControlPlane): Gate {
  if (peerURL === undefined) throw new Error(`the etcd member of ${node} is not known, so it must not restart`);
  return { gate: 'etcd-spared', node, peerURL, deadlineMs: gateDeadlineMs };
}

/** While the API server of a control plane does not serve, another one must. */
export function otherServerGates({ own, others, gateDeadlineMs }: TurnOnControlPlane): readonly Gate[] {
  const servers = others.flatMap(({ node, server }) => (server === undefined ? [] : [{ node, server }]));
  return servers.length === 0
    ? []
    : [{ gate: 'api-served-without', node: own.node, others: servers, deadlineMs: gateDeadlineMs }];
}
