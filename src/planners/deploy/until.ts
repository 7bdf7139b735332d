import type { NodeContext } from '../../model/cluster.ts';
import type { Unsupported } from '../changes/change.ts';
import { SIGNED, startsSigning } from '../changes/held-changes.ts';
import { isControlPlane, joinStateOf, type Planning } from '../planning/planning.ts';
import { isSwitching } from '../settings/plan-kube-proxy.ts';

/** The workers that `--until` leaves for a later run. Call it before the drafts, so that it has none that join. */
export function deferredWorkers(
  planning: Planning,
  staying: readonly NodeContext[],
  until: string | undefined,
): ReadonlySet<string> {
  if (until === undefined) return new Set();
  const workers = staying.filter((context) => !isControlPlane(context) && joinStateOf(planning, context) === 'joined');
  return new Set(workers.map(({ node }) => node.name).filter((name) => name !== until));
}

/** The changes that would break the workers which they leave out. */
export function blockedByUntil(planning: Planning, isUpgrade: boolean): readonly Unsupported[] {
  const { board, wide, deferred } = planning;
  if (deferred === undefined || deferred.size === 0) return [];
  const reasons = startsSigning(board, wide) ? [`the default ${SIGNED} changes every kubelet`] : [];
  if (isSwitching(planning)) {
    if (wide.kubeProxyMode === 'none') reasons.push('the removal of kube-proxy changes every node');
    else if (isUpgrade) reasons.push('an upgrade restarts kube-proxy with its new mode on every node');
  }
  return reasons.map((why) => ({ where: '--until', why }));
}
