import type { Action } from '../../actions/action.ts';
import type { CloudAddresses } from '../../actions/kinds/kubelet-certificate.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import type { DraftNeed, SomeStep } from '../board/step-handle.ts';
import { goal } from '../board/step-types.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';

const DEADLINE_SECONDS = 180;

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
