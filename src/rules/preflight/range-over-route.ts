import { NODE_POD_RANGE_PREFIX, formatRange, parseRange, rangesOverlap } from '../../model/ranges.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** Interfaces of Kubernetes network plugins. Their routes lead to the ranges of the cluster. */
export const OF_PODS = /^(cni|flannel|cali|cilium|kube-|nodelocaldns|veth|vxlan)/;

export const rangeOverRoute = defineMachineRule({
  code: 'range-over-route',
  severity: 'error',
  title: 'an IP range of the cluster overlaps with another network of the machine',
  why: 'packets for pods or services go to that network instead, or the machine can no longer reach it',
  fix: 'choose another range in spec.network. It cannot change after the deployment',
  judgeMachine: ({ preflight: { routes, refusedRoutes } }, { wide: { network } }) =>
    (['podCIDR', 'serviceCIDR'] as const).flatMap((key) => {
      const range = parseRange(network[key]);
      const led = routes.flatMap((route) => {
        const other = parseRange(route.range);
        const overlaps =
          range !== undefined && other !== undefined && !OF_PODS.test(route.interface) && rangesOverlap(range, other);
        return overlaps ? [`${key} ${formatRange(range)} overlaps ${route.range} on ${route.interface}`] : [];
      });
      const refused = refusedRoutes.filter((route) => {
        const other = parseRange(route.includes('/') ? route : `${route}/32`);
        // The route to a node's pods is more specific than one that rejects a whole network, so it takes precedence.
        const isNarrow = key === 'serviceCIDR' || (other?.prefix ?? 0) >= NODE_POD_RANGE_PREFIX;
        return range !== undefined && other !== undefined && isNarrow && rangesOverlap(range, other);
      });
      return [
        ...led,
        ...refused.map(
          (route) =>
            `${key} ${network[key]} overlaps ${route}, ` +
            `and a route rejects all packets to it (ip route delete ${route})`,
        ),
      ];
    }),
});
