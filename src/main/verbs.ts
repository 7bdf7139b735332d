import type { Verbs } from '../app/verbs.ts';
import { operationVerbs } from '../operations/verbs.ts';

/** The code of each command. */
export const verbs: Verbs = {
  ...operationVerbs,
  clusterFile: () => import('../app/journal/continued-edit.ts'),
  editedFile: () => import('../app/files/save-edited-file.ts'),
  init: async () => ({
    ...(await import('../app/files/init-cluster-file.ts')),
    ...(await import('../app/releases/available-releases.ts')),
  }),
  schema: () => import('../app/files/cluster-file-schema.ts'),
  validate: () => import('../app/deploy/validate-cluster.ts'),
  explain: () => import('../app/files/explain-key.ts'),
  openFleet: () => import('../app/fleet/open-fleet.ts'),
  recordedAddresses: () => import('../app/look/recorded-addresses.ts'),
  plan: () => import('../app/deploy/plan-cluster.ts'),
  estimate: () => import('../app/estimates/estimate.ts'),
  page: async () => ({
    ...(await import('../app/page/page-files.ts')),
    ...(await import('../app/page/run-records.ts')),
  }),
  diagnose: () => import('../app/diagnose/diagnose.ts'),
  reviewedPlan: () => import('../app/files/reviewed-plan.ts'),
  check: () => import('../app/deploy/check-cluster.ts'),
  lock: async () => ({
    ...(await import('../app/artifacts/artifact-lock.ts')),
    ...(await import('../app/artifacts/lock-artifacts.ts')),
  }),
  apply: () => import('../app/run/apply-cluster.ts'),
  status: () => import('../app/inspect/status.ts'),
  certs: () => import('../app/inspect/list-certificates.ts'),
  verify: () => import('../app/inspect/verify.ts'),
  verifyApplied: () => import('../app/deploy/verify-applied.ts'),
  reset: () => import('../app/reset/plan-cluster-reset.ts'),
  kubeconfig: async () => ({
    ...(await import('../app/kubeconfigs/kubeconfig.ts')),
    ...(await import('../app/kubeconfigs/merge-kubeconfig.ts')),
  }),
  tunnel: () => import('../app/kubeconfigs/api-tunnel.ts'),
  addresses: () => import('../app/fleet/ask-addresses.ts'),
  artifacts: async () => ({
    ...(await import('../app/artifacts/artifacts.ts')),
    ...(await import('../app/artifacts/bundle-artifacts.ts')),
    ...(await import('../app/artifacts/prune-artifacts.ts')),
  }),
  versions: async () => ({
    ...(await import('../app/releases/available-releases.ts')),
    ...(await import('../app/releases/list-releases.ts')),
  }),
  lab: () => import('../app/lab/lab.ts'),
};
