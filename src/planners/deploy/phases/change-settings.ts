import { planSettings } from '../../settings/plan-settings.ts';
import type { Deployment } from '../deployment.ts';
import { withSteps, type Reached } from '../milestones.ts';
import { METRICS_FLAGS } from '../../../model/wildcards.ts';
import { heldConfiguration } from '../../changes/cluster-record.ts';
import { heldFlags } from '../../changes/component-changes.ts';
import type { Planning } from '../../planning/planning.ts';

/**
 * Nodes that join take over the shared settings, so these must first work on the members.
 * Nodes that leave and join again get their settings when they join.
 */
export function changeSettings(
  { planning, staying, notes, cluster }: Deployment,
  reached: Reached<'api' | 'prepared' | 'addresses' | 'kubeProxy' | 'proofs'>,
): Reached<'settings' | 'proofs' | 'certificates'> {
  notes.risks.push(...metricsRisks(planning));
  const settings = planSettings(planning, staying, { ...reached, rollout: cluster.rollout });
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
    'everybody who reaches the nodes can read metrics without a login: ' +
      `those of etcd on port 2381 of the control planes${ofProxy}`,
  ];
}
