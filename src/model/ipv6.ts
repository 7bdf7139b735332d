import ipaddr from 'ipaddr.js';

/** Prefix length of the pod range that kube-controller-manager gives to each node. */
export const NODE_IPV6_PREFIX = 64;

/** Only hexadecimal groups: no zone, and no IPv4 address at the end. */
export function isIPv6Address(text: string): boolean {
  return /^[\da-f]*:[\da-f:]*$/i.test(text) && ipaddr.IPv6.isValid(text);
}

/** `address/prefix`. It may have host bits. */
export function isIPv6Range(text: string): boolean {
  const [address = '', prefix = '', ...rest] = text.split('/');
  return rest.length === 0 && isIPv6Address(address) && /^(0|[1-9]\d{0,2})$/.test(prefix) && Number(prefix) <= 128;
}

/**
 * An address or a range in the spelling of Go and iproute2 (RFC 5952), so that texts can be compared.
 * Other texts stay as they are.
 */
export function canonicalIPv6(text: string): string {
  const [address = '', ...rest] = text.split('/');
  return isIPv6Address(address) ? [ipaddr.IPv6.parse(address).toRFC5952String(), ...rest].join('/') : text;
}

/** A valid range without its host bits. */
export function ipv6Network(range: string): string {
  return `${ipaddr.IPv6.networkAddressFromCIDR(range).toRFC5952String()}/${ipv6Prefix(range)}`;
}

/** The prefix length of a range. That of an address is 128. */
export const ipv6Prefix = (text: string): number => Number(text.split('/')[1] ?? 128);

/** Whether two ranges or addresses have an address in common. False for other texts. */
export function ipv6Overlap(one: string, two: string): boolean {
  if (![one, two].every((text) => isIPv6Address(text) || isIPv6Range(text))) return false;
  const parsed = (text: string): ipaddr.IPv6 => ipaddr.IPv6.parse(text.split('/')[0] ?? '');
  return parsed(one).match(parsed(two), Math.min(ipv6Prefix(one), ipv6Prefix(two)));
}

/** The complete IPv6 addresses in a text, in any spelling. The result has the canonical one. */
export function ipv6AddressesIn(text: string): ReadonlySet<string> {
  return new Set((text.match(/[\da-f:]+/gi) ?? []).filter(isIPv6Address).map(canonicalIPv6));
}

/** The size of Calico's blocks. */
const BLOCK_PREFIX = 122;

/** A size for the parts of nodes that kubeadm accepts with this range. It splits one into at most 2^16 parts. */
export function fittingIpv6Prefix(podCIDR: string): number {
  const prefix = ipv6Prefix(podCIDR);
  return prefix < NODE_IPV6_PREFIX ? NODE_IPV6_PREFIX : Math.min(BLOCK_PREFIX, prefix + 16);
}

/** The addresses of both families in a text that stand for one machine, and not for a range such as `10.0.0.11/24`. */
export function singleAddressesIn(text: string): readonly string[] {
  const single = text.replaceAll(/(?<![\w/.:])(?:\d+(?:\.\d+){3}\/(?!32\b)|[\da-f]*:[\da-f:]+\/(?!128\b))\d+/gi, '');
  return [...(single.match(/\d+(\.\d+){3}/g) ?? []), ...ipv6AddressesIn(single)];
}
