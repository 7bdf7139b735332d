import ipaddr from 'ipaddr.js';
import { isAddress } from '../../../facts/machine/addresses.ts';

/**
 * Kinds of addresses that machines of a cluster have.
 * Others are loopback, link-local or multicast addresses, for example, or contain another address.
 */
const OF_MACHINES: ReadonlySet<string> = new Set(['unicast', 'private', 'carrierGradeNat', 'uniqueLocal', 'reserved']);

/** Whether kubewright may connect to an address that a cluster gives for a machine. */
export function isMachineAddress(text: string): boolean {
  return isAddress(text) && !text.includes('%') && OF_MACHINES.has(ipaddr.parse(text).range());
}
