import { ipv6Overlap, ipv6Prefix } from '../../model/ipv6.ts';
import { complainOf, type Complaint } from '../rule.ts';
import type { FreshMachine, PreflightView } from './preflight-input.ts';
import { defineMachineRule } from './preflight-rule.ts';
import { OF_PODS } from './range-over-route.ts';

type Ranges = NonNullable<PreflightView['wide']['network']['ipv6']>;

function judgeAddress({ node, host: { addresses } }: FreshMachine, { parts }: PreflightView): readonly string[] {
  const [first, second] = [node.address, node.ipv6Address].map(
    (own) => addresses.find(({ address }) => address === own)?.interface,
  );
  const found = addresses.map(({ address }) => address).filter((address) => address.includes(':'));
  if (second === undefined)
    return [found.length === 0 ? 'it has no IPv6 address' : `${node.ipv6Address} is not among ${found.join(', ')}`];
  const isSplit = parts.network.name === 'flannel' && first !== undefined && first !== second;
  return isSplit
    ? [
        `${node.address} is on ${first} and ${node.ipv6Address} is on ${second}, ` +
          'but flannel needs both on one interface',
      ]
    : [];
}

function judgeRoutes({ preflight: { ipv6Routes = [] } }: FreshMachine, ranges: Ranges): readonly Complaint[] {
  const networks = ipv6Routes.filter((route) => ipv6Prefix(route.range) > 0 && !OF_PODS.test(route.interface));
  const overlaps = (['podCIDR', 'serviceCIDR'] as const).flatMap((key) =>
    networks
      .filter(({ range }) => ipv6Overlap(range, ranges[key]))
      .map((route) => `${key} ${ranges[key]} overlaps ${route.range} on ${route.interface}`),
  );
  const devices = [
    ...new Set(ipv6Routes.filter(({ endsWithForwarding }) => endsWithForwarding).map((route) => route.interface)),
  ];
  const hasWay = ipv6Routes.some(({ range }) => ipv6Overlap(range, ranges.serviceCIDR));
  return [
    ...complainOf(overlaps, {
      fix: 'choose another range in spec.network.ipv6. It cannot change after the deployment',
    }),
    ...complainOf(
      devices.map(
        (device) => `${device} would lose the routes that it learns from routers, because a node forwards packets`,
      ),
      { severity: 'warning', fix: 'set net.ipv6.conf.INTERFACE.accept_ra = 2, now and in /etc/sysctl.d' },
    ),
    ...complainOf(
      hasWay
        ? []
        : [
            `no route leads to ${ranges.serviceCIDR}, ` +
              'so only pods can reach services over IPv6, and not the node itself',
          ],
      {
        severity: 'warning',
        fix: 'give the machine a default route for IPv6',
      },
    ),
  ];
}

export const ipv6Unfit = defineMachineRule({
  code: 'ipv6-unfit',
  severity: 'error',
  grades: 'a warning if only a route is missing or would be lost',
  title: 'the IPv6 network of the machine does not fit a dual-stack cluster',
  why:
    'the kubelet rejects an address that the machine does not have, ' +
    'and IPv6 packets of pods and services need their own routes',
  fix: 'write an address of the machine into spec.nodes[].ipv6Address',
  judgeMachine: (machine, view) => {
    const { ipv6 } = view.wide.network;
    return ipv6 === undefined ? [] : [...judgeAddress(machine, view), ...judgeRoutes(machine, ipv6)];
  },
});
