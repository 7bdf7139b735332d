import type * as PlanCaRotation from './run/plan-cluster-ca-rotation.ts';
import type * as PlanCertsRenewal from './run/plan-certs-renewal.ts';
import type * as PlanSaKeyRotation from './run/plan-cluster-sa-key-rotation.ts';
import type * as PlanRotation from './run/plan-encryption-key-rotation.ts';

export interface KeysVerbs {
  readonly renewCerts: () => Promise<Pick<typeof PlanCertsRenewal, 'planCertsRenewal'>>;
  readonly rotate: () => Promise<Pick<typeof PlanRotation, 'planEncryptionKeyRotation'>>;
  readonly rotateCa: () => Promise<Pick<typeof PlanCaRotation, 'planClusterCaRotation'>>;
  readonly rotateSaKey: () => Promise<Pick<typeof PlanSaKeyRotation, 'planClusterSaKeyRotation'>>;
}

export const keysVerbs: KeysVerbs = {
  renewCerts: () => import('./run/plan-certs-renewal.ts'),
  rotate: () => import('./run/plan-encryption-key-rotation.ts'),
  rotateCa: () => import('./run/plan-cluster-ca-rotation.ts'),
  rotateSaKey: () => import('./run/plan-cluster-sa-key-rotation.ts'),
};
