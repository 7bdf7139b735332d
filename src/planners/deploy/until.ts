import type { Unsupported } from '../changes/change.ts';
import { SIGNED, startsSigning } from '../changes/held-changes.ts';
import type { Planning } from '../planning/planning.ts';
import { isSwitching } from '../settings/plan-kube-proxy.ts';

/** The changes that would break the workers which they leave out. */
export function blockedByUntil(planning: Planning, isUpgrade: boolean): readonly Unsupported[] {
  const { board, wide } = planning;
  if (board.account.named('deferred').length === 0) return [];
  const reasons = startsSigning(board, wide) ? [`the default ${SIGNED} changes every kubelet`] : [];
  if (isSwitching(planning)) {
    if (wide.kubeProxyMode === 'none') reasons.push('the removal of kube-proxy changes every node');
    else if (isUpgrade) reasons.push('an upgrade restarts kube-proxy with its new mode on every node');
  }
  return reasons.map((why) => ({ about: { flag: '--until' }, why }));
}
