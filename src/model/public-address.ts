import { isIPv4Address, isWithinRange } from './ranges.ts';

/** RFC 1918, and the range that providers and VPNs share (RFC 6598). */
const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];
const NOT_ROUTED = ['127.0.0.0/8', '169.254.0.0/16', '198.18.0.0/15', '224.0.0.0/3'];

const isIn = (ranges: readonly string[], address: string): boolean =>
  ranges.some((range) => isWithinRange(`${address}/32`, range));

export function isPrivateAddress(address: string): boolean {
  return isIPv4Address(address) && isIn(PRIVATE, address);
}

/** Whether a machine has only public addresses, but should have a private one. Some clouds attach it after the boot. */
export function lacksPrivateNetwork(wanted: string, present: readonly string[]): boolean {
  return isPrivateAddress(wanted) && present.some(isPublicAddress) && !present.some(isPrivateAddress);
}

/** Whether the internet may reach it. For IPv6, that is 2000::/3 without the range for examples. */
export function isPublicAddress(address: string): boolean {
  return isIPv4Address(address)
    ? !isIn([...PRIVATE, ...NOT_ROUTED], address)
    : /^(?!2001:db8:)[23][\da-f]{3}:/i.test(address);
}
