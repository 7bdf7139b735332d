import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import { addressesIn } from '../../evidence/tokens.ts';
import { ipv6AddressesIn } from '../../../model/ipv6.ts';
import { ownAddressesOf, type ExpectedNode } from '../expected-cluster.ts';

const CLIENT_PORT = 2379;
const PEER_PORT = 2380;

export const etcdClientUrl = (address: string): string => `https://${address}:${CLIENT_PORT}`;
export const etcdPeerUrl = (address: string): string => `https://${address}:${PEER_PORT}`;

/** Flags of a command line with all their values; both `--name=value` and `--name value`. */
export type Flags = ReadonlyMap<string, readonly string[]>;

export function flagsOf(args: readonly string[]): Flags {
  const flags = new Map<string, string[]>();
  for (const [name, value] of flagPairs(args)) flags.set(name, [...(flags.get(name) ?? []), value]);
  return flags;
}

/** Components whose command line must contain the identity of the node, or must not contain that of another one. */
export type IdentityComponent = 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'etcd';
export const IDENTITY_COMPONENTS: readonly IdentityComponent[] = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
];

/** Flags that must name other nodes, such as etcd's members at the time of the join. */
const FLAGS_OF_ALL_MEMBERS: ReadonlySet<string> = new Set(['initial-cluster']);

/** Returns one line for each flag that does not have the node's own value. */
export function foreignFlags(
  component: IdentityComponent,
  args: readonly string[],
  node: ExpectedNode,
  others: readonly ExpectedNode[],
): readonly string[] {
  const flags = flagsOf(args);
  return [...missingOwn(component, flags, node), ...ofOthers(component, flags, others)];
}

function missingOwn(component: IdentityComponent, flags: Flags, { name, address }: ExpectedNode): readonly string[] {
  if (component === 'kube-apiserver') return exactly(component, flags, 'advertise-address', address);
  if (component !== 'etcd') return [];
  return [
    ...exactly(component, flags, 'name', name),
    ...exactly(component, flags, 'advertise-client-urls', etcdClientUrl(address)),
    ...exactly(component, flags, 'initial-advertise-peer-urls', etcdPeerUrl(address)),
    ...exactly(component, flags, 'listen-peer-urls', etcdPeerUrl(address)),
    ...among(component, flags, 'listen-client-urls', etcdClientUrl(address)),
  ];
}

const shown = (values: readonly string[] | undefined): string => (values === undefined ? 'absent' : values.join(','));

function exactly(component: string, flags: Flags, flag: string, expected: string): readonly string[] {
  const found = shown(flags.get(flag));
  return found === expected ? [] : [`${component} --${flag} is ${found}, the node's own is ${expected}`];
}

function among(component: string, flags: Flags, flag: string, expected: string): readonly string[] {
  const found = shown(flags.get(flag));
  return found.split(',').includes(expected)
    ? []
    : [`${component} --${flag} is ${found}, without the node's own ${expected}`];
}

function ofOthers(component: string, flags: Flags, others: readonly ExpectedNode[]): readonly string[] {
  return [...flags].flatMap(([flag, values]) => {
    if (FLAGS_OF_ALL_MEMBERS.has(flag)) return [];
    const addresses = new Set([...addressesIn(values.join(' ')), ...ipv6AddressesIn(values.join(' '))]);
    if (addresses.size === 0) return [];
    return others.flatMap((other) =>
      ownAddressesOf(other).flatMap((own) =>
        addresses.has(own) ? [`${component} --${flag} contains ${own}, the address of ${other.name}`] : [],
      ),
    );
  });
}
