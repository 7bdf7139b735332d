import type { FactKey } from '../plan/fact.ts';
import { isIPv4Address, parseRange, rangeContains } from '../model/ranges.ts';
import { certificateKey, platformKey } from './keys.ts';
import { PKI_DIR } from './kubernetes-paths.ts';
import type { View } from './snapshot.ts';

/** The certificate that an etcd member shows to other members, as a server and as a client. */
export const ETCD_PEER_CERTIFICATE = `${PKI_DIR}/etcd/peer.crt`;

export const peerCertificateKey = certificateKey(ETCD_PEER_CERTIFICATE);

/** Its names and addresses, separated by spaces. Empty before a join, when there is no certificate yet. */
export const peerNamesKey = platformKey('names in the etcd peer certificate', ({ certificates }) => {
  const { names = [], addresses = [] } = certificates[ETCD_PEER_CERTIFICATE] ?? {};
  return [...names, ...addresses].join(' ');
});

const MARK = '.temporary.kubewright.internal';

/**
 * A name in the certificate that marks an address in it as temporary.
 * So the certificate itself shows an interrupted run what is left to do.
 */
export const markOf = (address: string): string => `${address}${MARK}`;

/** The addresses that the certificate has only while control planes move. */
export function temporaryAddresses(names: readonly string[]): readonly string[] {
  return names.filter((name) => name.endsWith(MARK)).map((name) => name.slice(0, -MARK.length));
}

/** The names of the certificate without its temporary addresses. */
export function lastingNames(names: readonly string[]): readonly string[] {
  const temporary = temporaryAddresses(names);
  return names.filter((name) => !name.endsWith(MARK) && !temporary.includes(name));
}

/** The IPv4 addresses of a machine outside these ranges, which belong to pods and services. Separated by spaces. */
export function ownAddressesKey(ranges: readonly string[]): FactKey<View, string> {
  const others = ['127.0.0.0/8', ...ranges].flatMap((range) => parseRange(range) ?? []);
  const isOwn = (address: string): boolean =>
    isIPv4Address(address) && !others.some((range) => rangeContains(range, address));
  return platformKey(`addresses outside ${ranges.join(' and ')}`, ({ addresses }) =>
    [...new Set(addresses.map(({ address }) => address))].filter(isOwn).sort().join(' '),
  );
}
