import { proxyHasIpset } from '../../../catalogue/release.ts';
import { configuredModeKey } from '../../../facts/kube-proxy-state.ts';
import { KUBE_PROXY } from '../../../facts/shared-names.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { METRICS_FLAGS } from '../../../model/wildcards.ts';
import { after, finished, isPlanned, ofNodes, unrefused } from '../../board/step-handle.ts';
import { means } from '../../board/step-types.ts';
import { heldConfiguration } from '../../changes/cluster-record.ts';
import { heldFlags } from '../../changes/component-changes.ts';
import { planEncryption } from '../../encryption/enable-encryption.ts';
import { KUBELET_UNIT } from '../../files/kubelet.ts';
import { exactFilter, widerFilter } from '../../machine/settings/kubelet-filter.ts';
import { agentsOn } from '../../nodes/await-joined.ts';
import { isLeftOut, hostIdOfNode, isControlPlane, joinStateOf, type Planning } from '../../planning/planning.ts';
import { modeRisks, NO_IPSET } from '../../settings/kube-proxy-risks.ts';
import { planKubeProxyMode } from '../../settings/plan-kube-proxy-mode.ts';
import { isSwitching } from '../../settings/plan-kube-proxy.ts';
import { planSettings } from '../../settings/plan-settings.ts';
import { whyUnreadable } from '../../settings/plan-shared-document.ts';
import type { Deployment } from '../deployment.ts';
import { withSteps, type Reached } from '../milestones.ts';

/**
 * Nodes that join take over the shared settings, so these must first work on the members.
 * Nodes that leave and join again get their settings when they join.
 */
export function changeSettings(
  { planning, staying, notes, cluster }: Deployment,
  reached: Reached<'api' | 'prepared' | 'addresses' | 'kubeProxy' | 'proofs' | 'removed'>,
): Reached<'settings' | 'proofs' | 'certificates'> {
  notes.risks.push(...metricsRisks(planning));
  const forgotten = finished(...reached.removed.map((steps) => steps.member && steps.forgotten));
  const settings = planSettings(planning, staying, { ...reached, rollout: cluster.rollout, forgotten });
  return { settings, proofs: withSteps(reached.proofs, settings.proofs), certificates: settings.certificates };
}

/** Names the ports without a login, in the plan that opens them. */
function metricsRisks({ board, wide }: Planning): readonly string[] {
  if (
    wide.exposesMetrics !== true ||
    heldFlags(heldConfiguration(board) ?? {}).etcd.some(({ name }) => name === METRICS_FLAGS.etcd.name)
  )
    return [];
  const ofProxy = wide.kubeProxyMode === 'none' ? '' : ', and those of kube-proxy on port 10249 of all nodes';
  return [
    `everybody who reaches the nodes can read metrics without authentication: those of etcd on port 2381 of the control planes${ofProxy}`,
  ];
}

/** It makes systemd read the changed drop-in. systemd then replaces the filter of the running kubelet. */
export const RELOAD_FILTER = means({
  kind: 'unit',
  unit: KUBELET_UNIT,
  want: 'enabled',
  inputs: [],
  onChange: 'restart',
});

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
      actions: [...actions, RELOAD_FILTER],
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
      actions: [...exactFilter(planning, context), RELOAD_FILTER],
    });
  }
  return {};
}

function isReachedMember(planning: Planning, context: NodeContext): boolean {
  return joinStateOf(planning, context) === 'joined' && !isLeftOut(planning, context);
}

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
    notes.refused.push({ about: { key: 'spec.kubeProxy.mode' }, why: NO_IPSET });
  if (!isSwitching(planning)) return { settings };
  if (from !== undefined) notes.risks.push(...modeRisks(from, wide, agentsOn(board)));
  const images = unrefused(ofNodes(prepared, members).map((preparation) => preparation.images));
  const needs = [...api, ...after(kubeProxy, ...builtIns.all, ...images, ...settings.restarts)];
  const { shared, last } = planKubeProxyMode(planning, { members, groups: cluster.rollout, needs });
  return { settings: { ...settings, restarts: [...settings.restarts, ...last], shared: [...settings.shared, shared] } };
}

type Before = Reached<'prepared' | 'repairs' | 'settings' | 'upgraded' | 'joins' | 'proofs' | 'removed'>;

/**
 * In a running cluster that turns on encryption, gives all API servers a key.
 * By now, no API server joins, leaves or restarts any more.
 */
export function encryptSecrets(
  { planning, cluster, contexts, notes }: Deployment,
  { prepared, repairs, settings, upgraded, joins, proofs, removed }: Before,
): object {
  const controlPlanes = contexts.filter(isControlPlane);
  const before = [
    ...ofNodes(prepared, controlPlanes).map(({ machine }) => machine),
    ...ofNodes(repairs, controlPlanes).flat(),
    ...settings.restarts,
    ...settings.shared,
    ...upgraded,
    ...ofNodes(joins, controlPlanes),
    ...ofNodes(proofs, controlPlanes),
    ...removed.map(({ forgotten }) => forgotten),
  ];
  const joining = controlPlanes.filter(({ node }) => isPlanned(joins.get(node.name)));
  const obstacle = planEncryption(planning, { cluster, controlPlanes, joining, before });
  if (obstacle !== undefined)
    notes.risks.push(`this run does not finish the encryption of Secrets: ${obstacle}. A later apply continues it`);
  return {};
}
