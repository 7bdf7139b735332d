import ipaddr from 'ipaddr.js';

/** The host of `https://host:port/path`, `host:port`, `[::1]:2379` or a bare host or address, in lower case. */
export function hostOfServer(text: string): string {
  const place = text.replace(/^[a-z][a-z0-9+.-]*:\/\//i, '').replace(/[/?#].*$/, '');
  const bracketed = /^\[([^\]]*)\]/.exec(place)?.[1];
  if (bracketed !== undefined) return bracketed.toLowerCase();
  if (isAddress(place)) return place.toLowerCase();
  return place.replace(/:\d+$/, '').toLowerCase();
}

/** The URL of an API server. IPv6 addresses are in brackets. */
export function serverAt(host: string, port: number | string): string {
  return `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/**
 * The characters are checked first, because most of these texts are not addresses.
 * For those, ipaddr.js would throw an exception internally.
 */
export function isAddress(text: string): boolean {
  if (/^[\d.]+$/.test(text)) return ipaddr.IPv4.isValidFourPartDecimal(text);
  return /^[\da-f]*:[\da-f.]*:[\da-f:.]*(?:%\w+)?$/i.test(text) && ipaddr.IPv6.isValid(text);
}

/** An address in the form in which Linux prints it. Go and OpenSSL print IPv6 addresses in other forms. */
export function plainAddress(address: string): string {
  if (!isAddress(address)) return address.toLowerCase();
  const parsed = ipaddr.parse(address);
  return parsed instanceof ipaddr.IPv6 ? parsed.toRFC5952String() : parsed.toString();
}

/**
 * Whether a host names no specific machine: an unspecified address, loopback, this machine itself, or an empty text.
 */
export function isNeutralHost(host: string): boolean {
  return (
    host === '' ||
    host === '0.0.0.0' ||
    host === '::' ||
    host === '::1' ||
    host.startsWith('127.') ||
    host === 'localhost' ||
    host === 'localhost.localdomain'
  );
}

const LOOPBACK = '127.0.0.1';

/**
 * The address at which a server answers on its own machine. This is loopback if it listens at all addresses.
 * Go programs that listen at `::` also answer IPv4 (package net, `favoriteAddrFamily`).
 */
export function answersAt(bound = ''): string {
  if (bound === '') return LOOPBACK;
  return isAddress(bound) &&
    ipaddr
      .parse(bound)
      .toByteArray()
      .every((byte) => byte === 0)
    ? LOOPBACK
    : bound;
}

/** The n-th address of a range, from 0. Undefined if the text is not a range. */
export function addressInAnyRange(range: string, index: number): string | undefined {
  const [base = '', prefix] = range.split('/');
  if (prefix === undefined || !isAddress(base)) return undefined;
  const address = ipaddr.parse(base);
  const bytes = address.toByteArray();
  bytes[bytes.length - 1] = ((bytes.at(-1) ?? 0) + index) % 256;
  return ipaddr.fromByteArray(bytes).toString();
}

export function isInRange(address: string, range: string): boolean {
  try {
    return ipaddr.parse(address).match(ipaddr.parseCIDR(range));
  } catch {
    return false;
  }
}
