import ipaddr from 'ipaddr.js';
import type { MachineName } from './lab-names.ts';
import { AppError } from '../errors/app-error.ts';

/** Ranges for pods and services of the lab's cluster. The lab's own range must not overlap them. */
export const POD_CIDR = '10.244.0.0/16';
export const SERVICE_CIDR = '10.96.0.0/16';

/** A lab's /24 starts with one of these, followed by the lab's index. */
const RANGE_BASES = ['10.88', '10.89', '172.29', '172.30'] as const;
const FIRST_HOST = { 'control-plane': 11, worker: 21 } as const;
/** Highest index, because it is the third number of an address. */
export const MAX_LAB_INDEX = 254;
export const MAX_CONTROL_PLANES = 9;
export const MAX_WORKERS = 99;
const LAB_PREFIX_LENGTH = 24;

/** The first demo range with this index that overlaps none of `taken`, or undefined. */
export function chooseSubnet(index: number, taken: readonly string[]): string | undefined {
  return RANGE_BASES.map((base) => `${base}.${index}.0/24`).find((subnet) => overlapping(subnet, taken) === undefined);
}

/** Throws unless `subnet` is an IPv4 /24 without host bits that overlaps neither `taken` nor the cluster's ranges. */
export function checkSubnet(subnet: string, taken: readonly string[]): void {
  if (!isLabSubnet(subnet))
    throw new AppError('usage', `${subnet} is not a range for a lab`, {
      hint: 'use an IPv4 /24 range, such as 10.88.200.0/24',
    });
  const other = overlapping(subnet, [POD_CIDR, SERVICE_CIDR, ...taken]);
  if (other !== undefined)
    throw new AppError('refused', `range ${subnet} overlaps ${other}, which is in use`, {
      hint: 'use another range, or remove --subnet',
    });
}

function isLabSubnet(subnet: string): boolean {
  const [address = '', bits] = subnet.split('/');
  return ipaddr.IPv4.isValidFourPartDecimal(address) && bits === String(LAB_PREFIX_LENGTH) && address.endsWith('.0');
}

/** The first of `ranges` that has an address in common with `subnet`. */
export function overlapping(subnet: string, ranges: readonly string[]): string | undefined {
  return ranges.find((range) => overlap(subnet, range));
}

function overlap(one: string, two: string): boolean {
  const [a, aBits] = ipaddr.IPv4.parseCIDR(one);
  const [b, bBits] = ipaddr.IPv4.parseCIDR(two);
  return a.match(b, Math.min(aBits, bBits));
}

/** The bridge's address. It is the machines' gateway, but leads only to this host. */
export function gatewayOf(subnet: string): string {
  return hostOf(subnet, 1);
}

/** Control planes start at .11 and workers at .21. */
export function addressOf(subnet: string, machine: MachineName): string {
  return hostOf(subnet, FIRST_HOST[machine.role] + machine.number - 1);
}

function hostOf(subnet: string, host: number): string {
  return subnet.replace(/\.0\/24$/, `.${host}`);
}

/** The IPv6 address that goes with an IPv4 address of the lab, in a /64. Both end with the same digits. */
export function ipv6Of(labIndex: number, address: string): string {
  return `fd00:88:${labIndex + 1}::${address.slice(address.lastIndexOf('.') + 1)}`;
}

/** A locally administered MAC address that contains the IPv4 address. Kubernetes needs a different one on each node. */
export function macOf(address: string): string {
  return ['52', '54', ...address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
}
