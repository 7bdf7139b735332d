export const keysVerbs = {
  renewCerts: () => import('./run/plan-certs-renewal.ts'),
  rotate: () => import('./run/plan-encryption-key-rotation.ts'),
  rotateCa: () => import('./run/plan-cluster-ca-rotation.ts'),
  rotateSaKey: () => import('./run/plan-cluster-sa-key-rotation.ts'),
};
