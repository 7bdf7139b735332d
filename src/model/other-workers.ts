import { isIPv4Address, isWithinRange } from './ranges.ts';

/** `spec.otherWorkers`: the workers that others may join. */
export interface OtherWorkers {
  readonly namePrefix: string;
  /** An IPv4 CIDR. */
  readonly network: string;
}

export function isDeclared(
  { name, internalIPs }: { readonly name: string; readonly internalIPs: readonly string[] },
  declared: OtherWorkers | undefined,
): boolean {
  return (
    declared !== undefined &&
    name.startsWith(declared.namePrefix) &&
    internalIPs.filter(isIPv4Address).every((address) => isWithinRange(address, declared.network))
  );
}
