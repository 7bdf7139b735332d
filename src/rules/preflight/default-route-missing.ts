import { parseRange, rangesOverlap } from '../../model/ranges.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const defaultRouteMissing = defineMachineRule({
  code: 'default-route-missing',
  severity: 'error',
  title: 'the node has no default route',
  why:
    'the kernel chooses a route before it knows to which pod a service leads. ' +
    'Without one, the API server cannot call metrics-server or webhooks: "network is unreachable"',
  fix:
    'run ip route add default via GATEWAY, and add the route to the network configuration. ' +
    'If the network has no gateway, use a dummy interface: ip link add dummy0 type dummy && ' +
    'ip link set dummy0 up && ip route add default dev dummy0 metric 1000',
  judgeMachine: ({ preflight: { hasDefaultRoute, routes } }, { wide: { network } }) => {
    const services = parseRange(network.serviceCIDR);
    const leadsToServices = routes.some(({ range }) => {
      const other = parseRange(range);
      return services !== undefined && other !== undefined && rangesOverlap(services, other);
    });
    return hasDefaultRoute || leadsToServices ? [] : [`no route leads to the services, ${network.serviceCIDR}`];
  },
});
