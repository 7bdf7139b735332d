import { classifyField, classifyFlag } from '../../model/flag-table.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import { placedNodes, type Check } from './check.ts';
import {
  placedArgs,
  placedFields,
  placedVariables,
  programOf,
  type PlacedArgs,
  type PlacedFields,
} from './placed-settings.ts';
import { canonicalIPv6, ipv6AddressesIn, singleAddressesIn } from '../../model/ipv6.ts';

/** A setting at any place in the file. */
interface PlacedSetting {
  readonly value: unknown;
  readonly path: DocumentPath;
  readonly place: PlacedArgs['place'];
}

/**
 * A node's address may be only in the settings of that node.
 * It may not be in shared settings or in those of another node.
 */
export const checkNodeAddresses: Check = (file) => {
  const addresses = placedNodes(file).flatMap(({ node }) =>
    [node.address ?? [], node.ipv6Address ?? []].flat().map(canonicalIPv6),
  );
  // A range in NO_PROXY may be written with the address of a node.
  const variables = placedVariables(file).map((each) => ({ ...each, value: singleAddressesIn(String(each.value)) }));
  return [...placedArgs(file).flatMap(argsIn), ...placedFields(file).flatMap(fieldsIn), ...variables].flatMap(
    (setting) => addressIn(setting, addresses),
  );
};

function argsIn({ component, args, under, place }: PlacedArgs): readonly PlacedSetting[] {
  const isOurs = (name: string): boolean =>
    place.scope === 'node' || classifyFlag(programOf(component), name).scope === 'cluster';
  return Object.entries(args).flatMap(([name, value]) =>
    isOurs(name) ? [{ value, path: [...under, name], place }] : [],
  );
}

function fieldsIn({ kind, fields, under, place }: PlacedFields): readonly PlacedSetting[] {
  const isOurs = (name: string): boolean => place.scope === 'node' || classifyField(kind, name).scope === 'cluster';
  return Object.entries(fields).flatMap(([name, value]) =>
    isOurs(name) ? [{ value, path: [...under, name], place }] : [],
  );
}

/**
 * Settings in the wrong scope already have a finding.
 * So for the cluster scope, the callers pass only the cluster's own settings.
 */
function addressIn({ value, path, place }: PlacedSetting, addresses: readonly string[]): readonly SpecFinding[] {
  const text = JSON.stringify(value) ?? '';
  const words = [...(text.match(/\d+(\.\d+){3}/g) ?? []), ...ipv6AddressesIn(text)];
  const found = words.find(
    (word) =>
      addresses.includes(word) &&
      (place.scope === 'cluster' || ![place.address, canonicalIPv6(place.ipv6Address ?? '')].includes(word)),
  );
  if (found === undefined) return [];
  const way = /^no_proxy$/i.test(String(path.at(-1))) && { fix: 'write the network of the nodes as a CIDR' };
  if (place.scope === 'cluster')
    return [
      {
        code: 'node-address-in-cluster-scope',
        path,
        message: `${path.at(-1)} contains ${found}, the address of one node`,
        ...way,
      },
    ];
  return [
    {
      code: 'address-of-other-node',
      path,
      message: `${path.at(-1)} contains ${found}, the address of another node`,
      ...way,
    },
  ];
}
