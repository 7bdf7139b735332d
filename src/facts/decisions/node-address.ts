import { isPrivateAddress, isPublicAddress } from '../../model/public-address.ts';
import { isIPv4Address, isWithinRange } from '../../model/ranges.ts';

export const OWN_ADDRESSES = 'ip -4 -o address show scope global up';

/** Interfaces of containers, local virtual machines and pod networks. Other machines do not reach them. */
const LOCAL = /^(lo$|docker|br-[\da-f]{12}|virbr|lx[cd]br|podman|cni|flannel|cilium|kube-|nodelocal|tunl|vxlan\.)/;

/**
 * The addresses in the output of `OWN_ADDRESSES` that could be the node's: those in `network`.
 * Without one, the private addresses, or else the public ones.
 */
export function nodeAddressesIn(answer: string, network?: string): readonly string[] {
  const addresses = [...answer.matchAll(/^\d+: (\S+)\s+inet ([\d.]+)/gm)].flatMap(([, link = '', address = '']) =>
    isIPv4Address(address) && !LOCAL.test(link) ? [address] : [],
  );
  if (network !== undefined) return addresses.filter((address) => isWithinRange(`${address}/32`, network));
  return addresses.filter(addresses.some(isPrivateAddress) ? isPrivateAddress : isPublicAddress);
}
