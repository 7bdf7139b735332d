import ipaddr from 'ipaddr.js';
import { ipv6Overlap, ipv6Prefix } from './ipv6.ts';

/** An IPv4 network, such as `10.244.0.0/16`. `parseRange` removes its host bits. */
export interface IPv4Range {
  readonly network: string;
  readonly prefix: number;
  /** First and last address as numbers. Both belong to the range. */
  readonly first: number;
  readonly last: number;
}

/**
 * Prefix length of the pod range that kube-controller-manager gives to each node (`--node-cidr-mask-size` for IPv4).
 */
export const NODE_POD_RANGE_PREFIX = 24;

const ADDRESS_BITS = 32;
const OCTET = 256;
// ipaddr.js reads a leading zero as octal, and `10.1` as `10.0.0.1`. These patterns reject both.
const OCTETS = /^(0|[1-9]\d{0,2})(\.(0|[1-9]\d{0,2})){3}$/;
const PREFIX = /^(0|[1-9]\d?)$/;

/** True for four decimal octets without leading zeros. */
export function isIPv4Address(text: string): boolean {
  return OCTETS.test(text) && ipaddr.IPv4.isValidFourPartDecimal(text);
}

/**
 * Undefined if the text is not `address/prefix`. Host bits are dropped.
 * To reject them, compare the text with `formatRange`.
 */
export function parseRange(text: string): IPv4Range | undefined {
  const [address = '', prefix = '', ...rest] = text.split('/');
  if (rest.length > 0 || !isIPv4Address(address) || !PREFIX.test(prefix) || Number(prefix) > ADDRESS_BITS)
    return undefined;
  const network = ipaddr.IPv4.networkAddressFromCIDR(text);
  const last = ipaddr.IPv4.broadcastAddressFromCIDR(text);
  return {
    network: network.toString(),
    prefix: Number(prefix),
    first: toNumber(network.octets),
    last: toNumber(last.octets),
  };
}

/** `10.244.0.0/16`. */
export function formatRange(range: IPv4Range): string {
  return `${range.network}/${range.prefix}`;
}

/** Number of addresses, network and broadcast included. */
export function sizeOfRange(range: IPv4Range): number {
  return range.last - range.first + 1;
}

export function rangesOverlap(a: IPv4Range, b: IPv4Range): boolean {
  return a.first <= b.last && b.first <= a.last;
}

/** False for text that is no IPv4 address. */
export function rangeContains(range: IPv4Range, address: string): boolean {
  if (!isIPv4Address(address)) return false;
  const number = addressNumber(address);
  return range.first <= number && number <= range.last;
}

/**
 * Whether all of `inner` lies in `outer`. Each is a range or a single address, of either family. False for other texts.
 */
export function isWithinRange(inner: string, outer: string): boolean {
  if (outer.includes(':')) return ipv6Overlap(inner, outer) && ipv6Prefix(inner) >= ipv6Prefix(outer);
  const [small, large] = [inner, outer].map((text) => parseRange(text.includes('/') ? text : `${text}/32`));
  return small !== undefined && large !== undefined && large.first <= small.first && small.last <= large.last;
}

/** The address at this index of a valid range, counted from its network address. */
export function addressInRange(range: string, index: number): string {
  return addressText((parseRange(range)?.first ?? 0) + index);
}

/** Number of nodes that can get their own pod range from `range`. */
export function nodeCapacity(range: IPv4Range, nodePrefix: number = NODE_POD_RANGE_PREFIX): number {
  return range.prefix > nodePrefix ? 0 : 2 ** (nodePrefix - range.prefix);
}

/** Largest prefix (smallest range) that has a pod range for each of `nodes`. */
export function prefixForNodes(nodes: number, nodePrefix: number = NODE_POD_RANGE_PREFIX): number {
  return nodePrefix - Math.ceil(Math.log2(Math.max(nodes, 1)));
}

/** The address for a number, such as `first` or `last` of a range. */
export function addressText(number: number): string {
  return [3, 2, 1, 0].map((place) => Math.floor(number / OCTET ** place) % OCTET).join('.');
}

function addressNumber(address: string): number {
  return toNumber(ipaddr.IPv4.parse(address).octets);
}

// Bit shifts are signed in JavaScript: 224.0.0.0 would be negative.
function toNumber(octets: readonly number[]): number {
  return octets.reduce((sum, octet) => sum * OCTET + octet, 0);
}

/** Takes the place of an address that is not known yet, so that a file can be checked. Reserved by RFC 2544. */
export function standInAddress(index: number): string {
  return addressInRange('198.19.0.0/16', index + 1);
}
