import type { NodeContext } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import type { NodeFile } from '../documents/patches.ts';

/** Addresses that never leave the machine. */
const LOOPBACK = ['localhost', '127.0.0.0/8'];

/** A separate drop-in, so that the unit files are the same with and without a proxy. */
export function proxyDropIn(unit: string): string {
  return `/etc/systemd/system/${unit}.d/20-kubewright-proxy.conf`;
}

/**
 * The proxy variables of a node, or none if the cluster has no proxy. `NO_PROXY` names no other machine. With a list of
 * all, each new machine would restart the runtime everywhere.
 * Neither program connects to another machine by its address.
 */
export function proxyVariables({ node, wide }: NodeContext): readonly (readonly [name: string, value: string])[] {
  const { proxy, network, endpoint } = wide;
  if (proxy === undefined) return [];
  const { podCIDR, serviceCIDR, dnsDomain } = network;
  const own = [
    ...LOOPBACK,
    podCIDR,
    serviceCIDR,
    '.svc',
    `.${dnsDomain}`,
    endpoint.host,
    node.name,
    ...addressesOf(node),
    ...Object.values(network.ipv6 ?? {}),
  ];
  return [
    ...(proxy.httpProxy === undefined ? [] : [['HTTP_PROXY', proxy.httpProxy] as const]),
    ...(proxy.httpsProxy === undefined ? [] : [['HTTPS_PROXY', proxy.httpsProxy] as const]),
    ['NO_PROXY', [...new Set([...own, ...proxy.noProxy])].join(',')],
  ];
}

/** The drop-in with the proxy variables of a unit. Undefined if the cluster has no proxy. */
export function proxyFile(unit: string, context: NodeContext): NodeFile | undefined {
  const variables = proxyVariables(context);
  if (variables.length === 0) return undefined;
  return {
    path: proxyDropIn(unit),
    mode: '644',
    text: [
      '# Written by kubewright.',
      '[Service]',
      ...variables.map(([name, value]) => `Environment="${name}=${value}"`),
      '',
    ].join('\n'),
  };
}
