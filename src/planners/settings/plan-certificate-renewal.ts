import type { Action } from '../../actions/action.ts';
import type { ComponentHealth } from '../../actions/kinds/component-running.ts';
import { termsOf } from '../../actions/kinds/issue-shell.ts';
import { upgradeProbe } from '../../actions/kinds/kubeadm-upgraded.ts';
import { CONTROL_PLANE_PORTS } from '../../actions/kinds/port-certificates.ts';
import {
  expiryProbes,
  firstExpiryKey,
  kubeletExpiredKey,
  kubeletExpiryProbes,
  renewalMarkKey,
} from '../../facts/expiring-certificates.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import type { Planned } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { goal, means } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import { expectedMembers, judgeRestart } from '../changes/check-quorum.ts';
import { hostIdOfNode, joinedControlPlanes, type Planning } from '../planning/planning.ts';
import { healthOf, podsProof, servingProof } from './plan-components.ts';
import { commandIn } from './static-pod-manifest.ts';

/** etcd first: the API server needs it. */
const ORDER: readonly ControlPlaneComponent[] = ['etcd', 'apiServer', 'controllerManager', 'scheduler'];

export const RENEWAL_TITLE = 'renew the certificates of the control plane';

/**
 * Drafts new certificates for control planes whose certificates expire soon,
 * one control plane after another while the others serve.
 */
export function planCertificateRenewal(planning: Planning, contexts: readonly NodeContext[], turns: Turns): void {
  const { board, wide } = planning;
  const days = wide.renewalDays;
  board.look(...expiryProbes, ...kubeletExpiryProbes, upgradeProbe);
  for (const context of joinedControlPlanes(planning, contexts)) {
    const hostId = hostIdOfNode(context);
    // An upgrade finishes the renewal that it has begun.
    const isBegun =
      board.read(hostId, renewalMarkKey)?.type === 'file' &&
      board.read(hostId, fileKey(upgradeProbe.path))?.type !== 'directory';
    if (!isBegun && (board.read(hostId, firstExpiryKey(days)) ?? '') === '') continue;
    const id = `${context.node.name}/certificates`;
    if ((board.read(hostId, kubeletExpiredKey) ?? '') !== '') {
      board.refuse(
        id,
        hostId,
        'its kubelet does not start, because its own certificate has expired too. Run kubewright certs renew',
      );
      continue;
    }
    // Nobody has asked for the renewal, so it must not block the rest of the plan.
    const verdict = judgeRestart(expectedMembers(planning, contexts), context.node.name);
    if (!verdict.isPermitted) {
      board.refuse(id, hostId, verdict.why);
      continue;
    }
    turns.add({ id, title: RENEWAL_TITLE, on: { hostId }, actions: renewalActions(board, context, { days }) });
  }
}

interface RenewalWish {
  /** An earlier step has already written them. */
  readonly areWritten?: boolean;
  readonly days?: number | undefined;
}

/** Renews the certificates of a control plane, and proves that it serves with them. */
export function renewalActions(
  board: DraftBoard,
  context: NodeContext,
  { areWritten = false, days }: RenewalWish = {},
): readonly Planned<Action>[] {
  const components = componentsToRestart(board, context);
  return [
    goal({
      kind: 'certificates-renewed',
      node: context.node.name,
      components,
      terms: termsOf(context),
      ...(areWritten && { areWritten }),
      ...(days !== undefined && { days }),
    }),
    ...renewalProofs(board, context),
  ];
}

/** The components of a control plane in the order in which they restart. */
export function componentsToRestart(
  board: DraftBoard,
  context: NodeContext,
): readonly { readonly name: string; readonly health: ComponentHealth }[] {
  return ORDER.map((component) => ({
    name: CONTROL_PLANE_PROGRAMS[component],
    health: healthOf(component, context, commandOf(board, context, component)),
  }));
}

/** Checks which certificates the ports of a control plane show, and that it serves. */
export function renewalProofs(board: DraftBoard, context: NodeContext): readonly Planned<Action>[] {
  const { name, address } = context.node;
  return [
    means({ kind: 'port-certificates', node: name, address: address.openFor(name), ports: CONTROL_PLANE_PORTS }),
    servingProof(context),
    ...podsProof(board, context, { goesOn: true }),
  ];
}

function commandOf(board: DraftBoard, context: NodeContext, component: ControlPlaneComponent): readonly string[] {
  const program = CONTROL_PLANE_PROGRAMS[component];
  const file = board.read(hostIdOfNode(context), fileKey(manifestPath(program)));
  return (file?.type === 'file' && file.text !== undefined ? commandIn(file.text, program) : undefined) ?? [];
}
