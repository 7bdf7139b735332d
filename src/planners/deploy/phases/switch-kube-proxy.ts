import { proxyHasIpset } from '../../../catalogue/release.ts';
import { configuredModeKey } from '../../../facts/kube-proxy-state.ts';
import { KUBE_PROXY } from '../../../facts/shared-names.ts';
import { after, ofNodes, unrefused } from '../../board/step-handle.ts';
import { NO_IPSET, modeRisks } from '../../settings/kube-proxy-risks.ts';
import { planKubeProxyMode } from '../../settings/plan-kube-proxy-mode.ts';
import { isSwitching } from '../../settings/plan-kube-proxy.ts';
import { whyUnreadable } from '../../settings/plan-shared-document.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/**
 * Comes after the add-ons, because the network plugin may take over the services.
 * Nodes that join afterwards start with the new mode.
 */
export function switchKubeProxy(
  { planning, cluster, upgrade, notes }: Deployment,
  {
    api,
    prepared,
    members,
    builtIns,
    kubeProxy,
    settings,
  }: Reached<'api' | 'prepared' | 'members' | 'builtIns' | 'kubeProxy' | 'settings'>,
): Reached<'settings'> {
  const { board, wide, release } = planning;
  const from = board.read(undefined, configuredModeKey);
  const getsImage = from !== 'ipvs' || upgrade !== undefined;
  const lacksIpset = wide.kubeProxyMode === 'ipvs' && getsImage && !proxyHasIpset(release);
  // A broken configuration does not show whether the cluster has that mode already.
  if (lacksIpset && (upgrade !== undefined || whyUnreadable(planning, KUBE_PROXY) === undefined))
    notes.refused.push({ where: 'spec.kubeProxy.mode', why: NO_IPSET });
  if (!isSwitching(planning)) return { settings };
  if (from !== undefined) notes.risks.push(...modeRisks(from, wide));
  const images = unrefused(ofNodes(prepared, members).map((preparation) => preparation.images));
  const needs = [...api, ...after(kubeProxy, ...builtIns.all, ...images, ...settings.restarts)];
  const { shared, last } = planKubeProxyMode(planning, { members, groups: cluster.rollout, needs });
  return { settings: { ...settings, restarts: [...settings.restarts, ...last], shared: [...settings.shared, shared] } };
}
