import type { NodeContext } from '../../../model/cluster.ts';
import { after, isPlanned } from '../../board/step-handle.ts';
import { means } from '../../board/step-types.ts';
import { KUBELET_UNIT } from '../../files/kubelet.ts';
import { exactFilter, widerFilter } from '../../machine/kubelet-filter.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** It makes systemd read the changed drop-in. systemd then replaces the filter of the running kubelet. */
const RELOAD = means({ kind: 'unit', unit: KUBELET_UNIT, want: 'enabled', inputs: [], onChange: 'restart' });

/** Members admit new nodes before those join. A new API server could otherwise show no logs, and run no commands. */
export function widenKubeletFilters({ planning, staying, leaving }: Deployment): object {
  const { board } = planning;
  const members = staying
    .filter((context) => isReachedMember(planning, context))
    .map((context) => ({ node: context.node.name, hostId: hostIdOfNode(context) }));
  const working = leaving.all.filter(({ health }) => health !== 'dead');
  const steps = [...members, ...working].map(({ node, hostId }) => {
    const actions = widerFilter(planning, hostId);
    if (actions.length === 0) return undefined;
    return board.add({
      id: `${node}/kubelet-filter`,
      title: 'admit more addresses to the kubelet',
      reach: 'all',
      on: { hostId },
      actions: [...actions, RELOAD],
    });
  });
  board.hold(after(...steps.filter(isPlanned)));
  return {};
}

/** Addresses leave the filters after their nodes have left the cluster. */
export function narrowKubeletFilters(
  { planning, concerned }: Deployment,
  { prepared, removed }: Reached<'prepared' | 'removed'>,
): object {
  if (planning.wide.kubeletFilter === undefined) return {};
  const gone = planning.board.shared(after(...removed.map(({ forgotten }) => forgotten)));
  for (const context of concerned.filter((each) => isReachedMember(planning, each))) {
    const { name } = context.node;
    planning.board.add({
      id: `${name}/kubelet-filter-close`,
      title: 'admit only the allowed addresses to the kubelet',
      reach: 'all',
      on: { hostId: hostIdOfNode(context) },
      needs: [...after(prepared.get(name)?.machine), ...gone],
      actions: [...exactFilter(planning, context), RELOAD],
    });
  }
  return {};
}

function isReachedMember(planning: Planning, context: NodeContext): boolean {
  return joinStateOf(planning, context) === 'joined' && !planning.leftOut.has(context.node.name);
}
