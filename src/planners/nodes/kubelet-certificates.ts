import type { Action } from '../../actions/action.ts';
import type { CloudAddresses } from '../../actions/kinds/kubelet-certificate.ts';
import { clusterKey } from '../../facts/keys.ts';
import { addressEntry } from '../../facts/kubelet-addresses.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import type { DraftNeed, SomeStep } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import { KUBELET_APPROVER_UNIT } from '../files/kubelet-approver.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';

const DEADLINE_SECONDS = 180;

/**
 * Drafts the list that tells control planes which serving certificate a kubelet may have.
 * It comes before the joins, because the approver works without a run of kubewright.
 */
export function planAddresses(
  { board, defaults }: Planning,
  contexts: readonly NodeContext[],
  api: readonly DraftNeed[],
): SomeStep {
  if (!defaults.has('signed-kubelet-certificates')) return undefined;
  const addresses = Object.fromEntries(
    contexts.map(({ node }) => [
      node.name,
      addressEntry(addressesOf(node), node.extraAddresses?.openFor(node.name) ?? []),
    ]),
  );
  return board.add({
    id: 'cluster/addresses',
    reach: 'joining',
    title: 'list the addresses of the nodes',
    on: { anyOf: CONTROL_PLANES },
    needs: api,
    actions: [goal({ kind: 'kubelet-addresses', addresses, approver: KUBELET_APPROVER_UNIT })],
  });
}

/** Drafts the wait for the kubelet's serving certificate. */
export function planCertificate(planning: Planning, context: NodeContext, needs: readonly DraftNeed[]): SomeStep {
  const { node } = context;
  const action: Action = {
    kind: 'kubelet-certificate',
    node: node.name,
    address: node.address.openFor(node.name),
    deadlineSeconds: DEADLINE_SECONDS,
    ...(planning.wide.cloudProvider !== undefined && { cloud: cloudAddresses(planning, context) }),
  };
  planning.board.ask(action);
  if (!planning.defaults.has('signed-kubelet-certificates') || joinStateOf(planning, context) !== 'joined')
    return undefined;
  return planning.board.add({
    id: `${node.name}/certificate`,
    title: 'wait for the serving certificate of the kubelet',
    on: { hostId: hostIdOfNode(context) },
    needs,
    actions: [goal(action)],
  });
}

function cloudAddresses({ board }: Planning, { node }: NodeContext): CloudAddresses {
  const extra = node.extraAddresses?.openFor(node.name) ?? [];
  const givenKey = clusterKey(
    `further addresses of ${node.name}`,
    ({ nodes }) => extra.filter((address) => nodes[node.name]?.otherAddresses?.includes(address)),
    String,
  );
  return { own: addressesOf(node), extra, given: board.read(undefined, givenKey) ?? [] };
}
