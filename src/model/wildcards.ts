import ipaddr from 'ipaddr.js';

/** Tests for values that mean the same on every machine, although their settings usually contain an address of one. */
export type FitsAll = (value: unknown) => boolean;

/** Go listens on both families for each of these. */
const WILDCARDS: readonly unknown[] = ['0.0.0.0', '::'];

export const isWildcard: FitsAll = (value) => WILDCARDS.includes(value);

/** All addresses or loopback. The port must stay, because preflight and the firewall rules know only this one. */
export function listensEverywhere(port: number): FitsAll {
  return (value) => isWildcard(value) || ['0.0.0.0', '[::]', '127.0.0.1'].some((host) => value === `${host}:${port}`);
}

const ETCD_METRICS_EVERYWHERE = 'http://0.0.0.0:2381';

/**
 * It includes loopback, where the kubelet checks the member. etcd could not listen on loopback a second time, so no
 * list is allowed.
 */
export const isEtcdMetricsWildcard: FitsAll = (value) =>
  value === ETCD_METRICS_EVERYWHERE || value === 'http://[::]:2381';

/** kube-proxy's `primary`, or ranges with more than one address. */
export const areNetworks: FitsAll = (value) =>
  Array.isArray(value) && ((value.length === 1 && value[0] === 'primary') || value.every(isNetwork));

function isNetwork(text: unknown): boolean {
  if (typeof text !== 'string' || !(ipaddr.IPv4.isValidCIDRFourPartDecimal(text) || ipaddr.IPv6.isValidCIDR(text)))
    return false;
  const [address, prefix] = ipaddr.parseCIDR(text);
  return prefix < address.toByteArray().length * 8;
}

/** The settings that `spec.monitoring.exposeMetrics` stands for. */
export const METRICS_FLAGS = {
  controllerManager: { name: 'bind-address', value: '0.0.0.0' },
  scheduler: { name: 'bind-address', value: '0.0.0.0' },
  etcd: { name: 'listen-metrics-urls', value: ETCD_METRICS_EVERYWHERE },
} as const;
export const KUBE_PROXY_METRICS = { metricsBindAddress: '0.0.0.0:10249' } as const;
