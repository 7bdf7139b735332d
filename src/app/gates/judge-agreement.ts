import type { GateVerdict } from '../../engine/ports.ts';
import { memberDifferences, type MemberList } from '../../facts/decisions/member-differences.ts';
import { sectionsOf } from '../../facts/observe/sections.ts';
import { parseEtcdMembers } from '../../facts/probes/etcd-members.ts';
import { MEMBER_LIST_SCRIPT } from '../../facts/upgrade/member-list.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Gate } from '../../planners/board/step-types.ts';
import { controlPlanesOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';

const TIMEOUT_MS = 15_000;

/**
 * Compares the member lists of control planes. Ignores members that do not answer,
 * because the gate for the quorum judges these.
 */
export async function judgeAgreement(
  { nodes, registered }: Extract<Gate, { gate: 'etcd-agreed' }>,
  { fleet, expected }: { readonly fleet: Fleet; readonly expected: ExpectedCluster | undefined },
  signal: AbortSignal,
): Promise<GateVerdict> {
  const ask = async (node: string): Promise<readonly MemberList[]> => {
    const members = await fleet
      .get(toHostId(node))
      ?.read(MEMBER_LIST_SCRIPT, { signal, timeoutMs: TIMEOUT_MS })
      .then((answer) => parseEtcdMembers(sectionsOf(answer)))
      .catch((error: unknown) => unseenFact(error, signal));
    return members?.state === 'known' ? [{ node, members: members.value }] : [];
  };
  const lists = (await Promise.all(nodes.map(ask))).flat();
  if (lists.length === 0)
    return { open: false, why: `etcd does not list its members on ${nodes.join(', ')}`, details: [], mayOpen: true };
  const [first, ...others] = memberDifferences(lists, [
    ...controlPlanesOf({ nodes: expected?.nodes ?? [] }),
    ...registered.map((name) => ({ name })),
  ]);
  if (first === undefined) return { open: true };
  const fix =
    'fix: compare etcdctl member list on all control planes. ' +
    'Remove a member without a node with etcdctl member remove ID';
  return { open: false, why: `the members of etcd disagree: ${first}`, details: [...others, fix], mayOpen: true };
}
