import { operationVerbs } from '../operations/verbs.ts';

/** Loads the code of each verb when it is first needed, so that no command loads the code of another one. */
export const verbs = {
  ...operationVerbs,
  clusterFile: () => import('./journal/continued-edit.ts'),
  editedFile: () => import('./files/save-edited-file.ts'),
  init: async () => ({
    ...(await import('./files/init-cluster-file.ts')),
    ...(await import('./releases/available-releases.ts')),
  }),
  schema: () => import('./files/cluster-file-schema.ts'),
  validate: () => import('./deploy/validate-cluster.ts'),
  explain: () => import('./files/explain-key.ts'),
  openFleet: () => import('./fleet/open-fleet.ts'),
  recordedAddresses: () => import('./look/recorded-addresses.ts'),
  plan: () => import('./deploy/plan-cluster.ts'),
  estimate: () => import('./estimates/estimate.ts'),
  page: async () => ({
    ...(await import('./web-ui/page-files.ts')),
    ...(await import('./web-ui/run-records.ts')),
  }),
  diagnose: () => import('./diagnose/diagnose.ts'),
  reviewedPlan: () => import('./files/reviewed-plan.ts'),
  check: () => import('./deploy/check-cluster.ts'),
  lock: async () => ({
    ...(await import('./artifacts/artifact-lock.ts')),
    ...(await import('./artifacts/lock-artifacts.ts')),
  }),
  apply: () => import('./run/apply-cluster.ts'),
  status: () => import('./inspect/status.ts'),
  certs: () => import('./inspect/list-certificates.ts'),
  advice: () => import('./deploy/plan-for-verify.ts'),
  verify: () => import('./inspect/verify.ts'),
  verifyApplied: () => import('./deploy/verify-applied.ts'),
  reset: () => import('./reset/plan-cluster-reset.ts'),
  joinValues: () => import('./kubeconfigs/join-values.ts'),
  kubeconfig: async () => ({
    ...(await import('./kubeconfigs/find-api.ts')),
    ...(await import('./kubeconfigs/kubeconfig.ts')),
    ...(await import('./kubeconfigs/merge-kubeconfig.ts')),
  }),
  tunnel: () => import('./kubeconfigs/api-tunnel.ts'),
  addresses: () => import('./fleet/ask-addresses.ts'),
  artifacts: async () => ({
    ...(await import('./artifacts/artifacts.ts')),
    ...(await import('./artifacts/bundle-artifacts.ts')),
    ...(await import('./artifacts/prune-artifacts.ts')),
  }),
  versions: async () => ({
    ...(await import('./releases/available-releases.ts')),
    ...(await import('./releases/list-releases.ts')),
  }),
  lab: () => import('./lab/lab.ts'),
};

/** Tests pass fakes. */
export type Verbs = Readonly<typeof verbs>;
