import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import { controlPlanesOf } from './expected-cluster.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/**
 * Only control planes are endpoints of the service `kubernetes`. `api-endpoint-missing` checks that none is missing.
 */
export const apiEndpoints: VerifyRule = defineRule({
  code: 'api-endpoint-foreign',
  severity: 'error',
  title: 'the service kubernetes has an endpoint that is not a control plane',
  why: 'some API requests of pods go to an address without an API server of this cluster, and hang',
  fix:
    'find the API server with this --advertise-address. ' +
    'The address of a removed API server disappears within a minute',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'endpoints of the service kubernetes' }, (cluster) => {
      const own = controlPlanesOf(expected).map(({ address }) => address);
      return complainOf(
        cluster.apiEndpoints
          .filter((address) => !own.includes(address))
          .map((address) => `endpoints of default/kubernetes contain ${address}, which belongs to no control plane`),
      );
    }),
});
