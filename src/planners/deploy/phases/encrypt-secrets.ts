import { isPlanned, ofNodes } from '../../board/step-handle.ts';
import { planEncryption } from '../../encryption/enable-encryption.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';
import { isControlPlane } from '../../planning/planning.ts';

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
