import { planSettings } from '../../settings/plan-settings.ts';
import type { Deployment } from '../deployment.ts';
import { withSteps, type Reached } from '../milestones.ts';
import { metricsRisks } from '../../settings/metrics-risks.ts';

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
