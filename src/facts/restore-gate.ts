import type { Named } from './api/api-lists.ts';
import { rowsRead } from './api/api-reads.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { linesOf } from './observe/sections.ts';

/**
 * The ValidatingAdmissionPolicy that holds new pods during a restore, until their webhooks answer.
 * It is deleted last, so it also shows that webhooks may still have the changes of the restore.
 */
export const RESTORE_GATE = 'kubewright-restore';
/** Name of the matchCondition on each webhook, of the label on the gate's bindings, and of the gate's annotation. */
export const RESTORE_KEY = 'kubewright.dev/restore';

const POLICIES = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies';

export const restoreGateSection = rowsRead(
  'gate',
  { path: POLICIES, fields: `metadata.name=${RESTORE_GATE}` },
  ({ metadata }: Named) => [metadata.name],
);

export function parseRestoreGate(sections: ReadonlyMap<string, string>): Pick<ClusterFacts, 'hasRestoreGate'> {
  return linesOf(sections.get('gate') ?? '').includes(RESTORE_GATE) ? { hasRestoreGate: true } : {};
}
