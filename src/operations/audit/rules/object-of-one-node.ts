import { dependentsOf, PLUGIN_REPAIR } from '../../../facts/dependents/dependents-of.ts';
import { defineAuditRule } from './audit-rule.ts';
import { judgeSeen, complainOf } from '../../../rules/rule.ts';

const WHAT = 'objects with the address of a control plane';

export const objectOfOneNode = defineAuditRule({
  code: 'object-of-one-node',
  severity: 'warning',
  title: 'objects in the cluster contain the address of a control plane',
  why: 'their users fail when that node is down, leaves or moves. If the network plugin is one, no new pod starts',
  fix:
    'use an address that outlives the node: kubernetes.default.svc in pods, ' +
    `or the endpoint of the API in the network plugin (${PLUGIN_REPAIR})`,
  judge: ({ search, controlPlanes, cluster }) => {
    if (search === undefined) return [];
    // Lists of several machines have the rule `manual-endpoints-stale`.
    const lists = (cluster?.manualEndpoints ?? [])
      .filter(({ addresses }) => addresses.length > 1)
      .map(({ name }) => `EndpointSlice kube-system/${name}`);
    return judgeSeen(search, { what: WHAT }, (found) => [
      ...controlPlanes.flatMap(({ name, node }) => {
        const evidence = dependentsOf(found, node?.internalIPs ?? [])
          .filter(({ object }) => !lists.includes(object))
          .map(({ object, why }) => `${object} ${why}`);
        return complainOf(evidence, { node: name });
      }),
      ...found.unread.map(({ list, why }) => ({ what: `${WHAT} in ${list}`, why })),
    ]);
  },
});
