import type { Action } from '../../../actions/action.ts';
import { fileAction } from '../../../actions/kinds/file.ts';
import { fileKey } from '../../../facts/keys.ts';
import type { ClusterWide, NodeContext } from '../../../model/cluster.ts';
import { addressesOf, rangesOf } from '../../../model/dual-stack.ts';
import { isFilterEntry, KUBELET_FILTER, unitList } from '../../../model/kubelet-filter.ts';
import type { HostId, Planned } from '../../../plan/plan.ts';
import { compareStrings } from '../../../util/canonical-json.ts';
import { goal } from '../../board/step-types.ts';
import { differenceOf, type Keys } from '../../changes/changed-key.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../../planning/planning.ts';
import type { Actions } from '../step-rollback.ts';
import { optionalFile } from '../system-actions.ts';
import { actionAt, textAt, type Member } from './member.ts';
import type { NodeSetting } from './node-setting.ts';

export const kubeletFilter: NodeSetting = {
  keys: { 'kubelet.allowedAddresses': 'applied' },
  effect: "changes the kubelet's packet filter",
  actions: {
    // The filters of members change in steps of their own.
    kubelet: (planning, context) =>
      planning.isAdopting === true || joinStateOf(planning, context) !== 'joined' ? exactFilter(planning, context) : [],
  },
  revealed: filterKeys,
  check: 'drift',
};

/** Everything that the cluster file lets a kubelet reach, except its own addresses. Undefined without a filter. */
function sharedAllowed({ kubeletFilter: filter, network }: ClusterWide): readonly string[] | undefined {
  if (filter === undefined) return undefined;
  return ['localhost', ...rangesOf(network, 'podCIDR').split(','), ...filter.ranges, ...filter.nodes.members];
}

function filterFile({ board }: Planning, hostId: HostId, allowed: readonly string[]): Planned<Action> {
  const lines = [...new Set(allowed)].toSorted(compareStrings).map((entry) => `IPAddressAllow=${entry}`);
  const text = ['# Written by kubewright.', '[Service]', 'IPAddressDeny=any', ...lines, ''].join('\n');
  const file = { path: KUBELET_FILTER, mode: '600', owner: 'root:root', content: board.texts.contentOf(text) };
  return goal(fileAction(file, board.read(hostId, fileKey(KUBELET_FILTER))));
}

/** The filter exactly as the cluster file has it, or its removal. */
export function exactFilter(planning: Planning, context: NodeContext): Actions {
  const allowed = sharedAllowed(planning.wide);
  if (allowed === undefined) return optionalFile(planning, context, KUBELET_FILTER, undefined);
  return [filterFile(planning, hostIdOfNode(context), [...allowed, ...addressesOf(context.node)])];
}

/** A node that has a filter admits the new addresses, and still those of nodes that leave or move. */
export function widerFilter(planning: Planning, hostId: HostId): Actions {
  const now = planning.board.read(hostId, fileKey(KUBELET_FILTER));
  if (now?.type !== 'file' || now.text === undefined) return [];
  const allowed = sharedAllowed(planning.wide);
  const because = 'the cluster file has no spec.kubelet.allowedAddresses';
  if (allowed === undefined) return [goal({ kind: 'absent', path: KUBELET_FILTER, because, secret: false })];
  return [filterFile(planning, hostId, [...unitList(now.text, 'IPAddressAllow').filter(isFilterEntry), ...allowed])];
}

/** The filter also has the addresses of nodes, so only its ranges are compared. */
function filterKeys(member: Member): Keys {
  if (actionAt(member, KUBELET_FILTER) === undefined) return [];
  const wanted: readonly string[] = member.wide.kubeletFilter?.ranges ?? [];
  const ofPods = rangesOf(member.wide.network, 'podCIDR').split(',');
  const found = unitList(textAt(member, KUBELET_FILTER), 'IPAddressAllow').filter(
    (entry) => wanted.includes(entry) || (/^[\da-f.:]+\/\d+$/.test(entry) && !ofPods.includes(entry)),
  );
  return differenceOf('spec.kubelet.allowedAddresses', found.toSorted(), wanted.toSorted());
}
