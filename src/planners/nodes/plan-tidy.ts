import { SUPER_ADMIN_CONF, BOOTSTRAP_KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { INIT_MARK, JOIN_MARK } from '../../shell/remote-paths.ts';
import type { SomeStep } from '../board/step-handle.ts';
import { modeActions } from '../files/modes.ts';
import { joinStateOf, hostIdOfNode, type Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';

/**
 * Drafts the removal of files that remain if a run was killed right after kubeadm, or if the kubelet joined without it.
 * These are the kubelet's bootstrap token, marks of finished work, and after an init `super-admin.conf`.
 * That key bypasses RBAC, and no node should be special.
 */
export function planTidy(planning: Planning, context: NodeContext): SomeStep {
  if (joinStateOf(planning, context) !== 'joined') return undefined;
  const marks = [INIT_MARK, JOIN_MARK].map((path) =>
    goal({ kind: 'absent', path, because: 'kubeadm has finished', secret: false }),
  );
  const superAdmin = goal({
    kind: 'absent',
    path: SUPER_ADMIN_CONF,
    because: 'it bypasses RBAC, and only one node has it',
    secret: true,
  });
  const bootstrap = goal({
    kind: 'absent',
    path: BOOTSTRAP_KUBELET_CONF,
    because: 'the kubelet has its own certificate',
    secret: true,
  });
  return planning.board.add({
    id: `${context.node.name}/tidy`,
    title: 'remove files that kubeadm no longer needs',
    on: { hostId: hostIdOfNode(context) },
    actions: [
      ...(context.node.role === 'control-plane' ? [superAdmin] : []),
      bootstrap,
      ...marks,
      ...modeActions(context.node.role),
    ],
  });
}
