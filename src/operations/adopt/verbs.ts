export const adoptVerbs = {
  adopt: async () => ({
    ...(await import('../../adoptable/run/check-adoption.ts')),
    ...(await import('./run/end-adoption.ts')),
    ...(await import('../../adoptable/run/file-from-host.ts')),
    ...(await import('../../adoptable/run/open-keys.ts')),
    ...(await import('./run/plan-cluster-adoption.ts')),
  }),
  handOver: () => import('./run/hand-over/hand-over-operation.ts'),
};
