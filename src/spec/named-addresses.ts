import { isSubdomain } from '../model/object-names.ts';
import { standInAddress } from '../model/ranges.ts';
import { valueAt } from './document-path.ts';
import type { SpecFinding } from './problem.ts';

/** The IPv4 addresses of a DNS name. Undefined if the command works without them. */
export type AddressesOf = (name: string, node: string) => readonly string[] | undefined;

/** A full name, and not an address with a typing error. */
const isDnsName = (text: string): boolean =>
  isSubdomain(text.toLowerCase()) && /^(?!\d+\.\d+\.).+\.[a-z][^.]*$/i.test(text);

/**
 * Replaces DNS names in the addresses of nodes, in place, so that all checks see addresses.
 * ssh keeps the name, under which the user has its host key and settings.
 */
export function replaceNamedAddresses(raw: unknown, addressesOf: AddressesOf): readonly SpecFinding[] {
  const nodes = valueAt(raw, ['spec', 'nodes']);
  if (!Array.isArray(nodes)) return [];
  return nodes.flatMap((node: object, index): readonly SpecFinding[] => {
    const [name, ssh] = [valueAt(node, ['address']), valueAt(node, ['ssh']) ?? {}];
    if (typeof name !== 'string' || !isDnsName(name)) return [];
    const found = addressesOf(name, String(valueAt(node, ['name'])));
    const isMap = typeof ssh === 'object' && !Array.isArray(ssh);
    nodes[index] = { ...node, address: found?.[0] ?? standInAddress(index), ssh: isMap ? { host: name, ...ssh } : ssh };
    if (found === undefined || found.length === 1) return [];
    const has = found.length === 0 ? 'no IPv4 address on this workstation' : `several addresses: ${found.join(', ')}`;
    return [{ code: 'address-invalid', path: ['spec', 'nodes', index, 'address'], message: `${name} has ${has}` }];
  });
}
