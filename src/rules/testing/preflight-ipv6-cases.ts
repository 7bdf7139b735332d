import { parseIPv6Routes } from '../../facts/preflight/ipv6-routes.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import { preflightNodes, readyHost, readyInput } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';

interface Network {
  readonly device?: string;
  readonly address?: string;
  readonly routes?: readonly string[];
  readonly listening?: readonly string[];
}

const OWN = '2001:db8::/64 dev eth0 proto kernel metric 256 pref medium';
const DEFAULT = 'default via fe80::1 dev eth0 proto ra metric 1024 expires 1790sec hoplimit 64 pref medium';

/** Four machines for a dual-stack cluster. Only `w-1` has this network. */
function withIPv6(ofWorker: Network): PreflightInput {
  const nodes = preflightNodes.map((node) => ({ ...node, ipv6Address: `2001:db8::${node.address.split('.').at(-1)}` }));
  const hosts = nodes.map((node) => {
    const {
      device = 'eth0',
      address = node.ipv6Address,
      routes = [OWN, DEFAULT],
      listening = [],
    }: Network = node.name === 'w-1' ? ofWorker : {};
    const host = readyHost(node);
    const addresses = [...host.addresses, { interface: device, address, prefixLength: 64 }];
    return [
      toHostId(node.name),
      known({
        ...host,
        addresses,
        ...(host.preflight && { preflight: { ...host.preflight, ipv6Routes: parseIPv6Routes(routes, listening) } }),
      }),
    ] as const;
  });
  const network = {
    ...readyInput.wide.network,
    ipv6: { podCIDR: 'fd00:10:244::/56', serviceCIDR: 'fd00:10:96::/112' },
  };
  return {
    ...readyInput,
    nodes,
    wide: { ...readyInput.wide, network },
    snapshot: { ...readyInput.snapshot, hosts: Object.fromEntries(hosts) },
  };
}

export const ipv6Cases: readonly PreflightCase[] = [
  [
    'another IPv6 address',
    withIPv6({ address: '2001:db8::99' }),
    'ipv6-unfit',
    'error',
    'w-1',
    '2001:db8::21 is not among 2001:db8::99',
  ],
  [
    'the IPv6 address on another interface',
    withIPv6({ device: 'eth1' }),
    'ipv6-unfit',
    'error',
    'w-1',
    'flannel needs both on one interface',
  ],
  [
    'a network in the IPv6 range of the pods',
    withIPv6({ routes: [DEFAULT, 'fd00:10:244:7::/64 dev wg0 metric 256'] }),
    'ipv6-unfit',
    'error',
    'w-1',
    'on wg0',
  ],
  [
    'routes that the kernel learns from routers',
    withIPv6({ listening: ['eth0'] }),
    'ipv6-unfit',
    'warning',
    'w-1',
    'eth0 would lose the routes',
  ],
  [
    'no default route for IPv6',
    withIPv6({ routes: [OWN] }),
    'ipv6-unfit',
    'warning',
    'w-1',
    'no route leads to fd00:10:96::/112',
  ],
];
