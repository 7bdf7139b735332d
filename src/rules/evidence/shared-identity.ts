import type { HostFacts } from '../../facts/host-facts.ts';
import type { IdentityFacts } from '../../facts/machine/machine-facts.ts';
import type { Complaint } from '../rule.ts';

/** Values that only one machine may have. Clones share them. */
export const IDENTITY = {
  'host name': ({ hostname }: IdentityFacts) => [hostname.trim().toLowerCase()],
  'machine-id': ({ machineId }: IdentityFacts) => [machineId],
  // A container shows the UUID of its host, which counts as unknown.
  product_uuid: ({ productUuid }: IdentityFacts) => (productUuid.state === 'known' ? [productUuid.value] : []),
  'SSH host key': ({ sshHostKeys }: IdentityFacts) => sshHostKeys,
} as const satisfies Readonly<Record<string, (identity: IdentityFacts) => readonly string[]>>;

export type IdentityPart = keyof typeof IDENTITY;

/**
 * MAC addresses of the interfaces with these addresses.
 * Bridges and interfaces of pods may have equal MAC addresses on several machines.
 */
export function macsAt(
  own: readonly string[],
  { addresses, identity }: Pick<HostFacts, 'addresses' | 'identity'>,
): readonly string[] {
  return addresses.flatMap((each) => (own.includes(each.address) ? (identity.macs[each.interface] ?? []) : []));
}

interface Holder {
  readonly name: string;
  readonly values: readonly string[];
}

/**
 * Returns one complaint for each value that several machines share although it must be unique.
 * At least one of them must be judged.
 */
export function complainOfShared(
  words: string,
  machines: readonly Holder[],
  isJudged: (name: string) => boolean = () => true,
): readonly Complaint[] {
  const holders = new Map<string, string[]>();
  for (const { name, values } of machines) {
    for (const value of new Set(values)) if (value !== '') holders.set(value, [...(holders.get(value) ?? []), name]);
  }
  return [...holders].flatMap(([value, names]) =>
    names.length > 1 && names.some(isJudged)
      ? [{ evidence: [`${words} of ${names.join(' and ')} is ${shortened(value)}`] }]
      : [],
  );
}

const SHOWN = 40;

/** Keys are long. Their beginning and end are enough to recognise them. */
function shortened(value: string): string {
  return value.length <= SHOWN * 2 ? value : `${value.slice(0, SHOWN)}...${value.slice(-SHOWN / 2)}`;
}
