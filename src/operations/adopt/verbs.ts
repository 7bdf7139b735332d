import type * as CheckAdoption from '../../adoptable/run/check-adoption.ts';
import type * as EndAdoption from './run/end-adoption.ts';
import type * as FileFromHost from '../../adoptable/run/file-from-host.ts';
import type * as OpenKeys from '../../adoptable/run/open-keys.ts';
import type * as PlanAdoption from './run/plan-cluster-adoption.ts';
import type * as HandOver from './run/hand-over/hand-over-operation.ts';

export interface AdoptVerbs {
  readonly adopt: () => Promise<
    Pick<typeof CheckAdoption, 'checkAdoption'> &
      Pick<typeof PlanAdoption, 'planClusterAdoption'> &
      typeof EndAdoption &
      typeof FileFromHost &
      typeof OpenKeys
  >;
  readonly handOver: () => Promise<typeof HandOver>;
}

export const adoptVerbs: AdoptVerbs = {
  adopt: async () => ({
    ...(await import('../../adoptable/run/check-adoption.ts')),
    ...(await import('./run/end-adoption.ts')),
    ...(await import('../../adoptable/run/file-from-host.ts')),
    ...(await import('../../adoptable/run/open-keys.ts')),
    ...(await import('./run/plan-cluster-adoption.ts')),
  }),
  handOver: () => import('./run/hand-over/hand-over-operation.ts'),
};
