import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { advertisesForeign } from './advertise-address-foreign.ts';
import { sharedAdvertiseAddress } from './shared-advertise-address.ts';

/** Finds endpoints that belong to no control plane. Another rule reports API servers that advertise a wrong address. */
export const kubernetesEndpointsForeign = defineAuditRule({
  code: 'kubernetes-endpoints-foreign',
  severity: 'error',
  title: 'the service kubernetes has an endpoint that is not a control plane',
  why: 'some API requests of pods go to an address without an API server of this cluster, and hang',
  fix:
    'find the API server that advertises the address. The address of a removed API server ' +
    'disappears within a minute, unless --endpoint-reconciler-type is something else than lease',
  judge: (view) => {
    if (
      view.cluster === undefined ||
      sharedAdvertiseAddress(view) !== undefined ||
      view.controlPlanes.some((machine) => advertisesForeign(machine))
    )
      return [];
    const own = view.controlPlanes.flatMap(({ addresses, node }) => [...addresses, ...(node?.internalIPs ?? [])]);
    return complainOf(
      view.cluster.apiEndpoints
        .filter((address) => !own.includes(address))
        .map((address) => `endpoints of default/kubernetes contain ${address}, which belongs to no control plane`),
    );
  },
});
