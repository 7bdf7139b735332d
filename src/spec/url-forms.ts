import { isIPv4Address, parseRange } from '../model/ranges.ts';
import { isSubdomain } from '../model/object-names.ts';
import { LAST_PORT } from './value-forms.ts';

const HOST_AND_PORT = /^(?<host>[a-z0-9.-]+)(:(?<port>\d{1,5}))?$/;

/** `mirror.example.com`, `10.0.0.5:5000`: a DNS name or an IPv4 address, with or without a port. */
function isHostAndPort(text: string): boolean {
  const { host = '', port } = HOST_AND_PORT.exec(text)?.groups ?? {};
  const isHost = /^[\d.]+$/.test(host) ? isIPv4Address(host) : isSubdomain(host);
  return isHost && (port === undefined || (Number(port) >= 1 && Number(port) <= LAST_PORT));
}

/**
 * The name of a registry in image names. Except for `localhost`,
 * a single word without a port is a folder of `docker.io`.
 */
export function isRegistryName(text: string): boolean {
  return isHostAndPort(text) && (/[.:]/.test(text) || text === 'localhost');
}

/**
 * `http://host:port`, with or without a slash at the end.
 * It may not contain a user, because the file contains no secrets.
 */
export function isProxyUrl(text: string): boolean {
  const { rest = '' } = /^https?:\/\/(?<rest>[^/]*)\/?$/.exec(text)?.groups ?? {};
  return isHostAndPort(rest);
}

/** `https://host:port/path`, only with characters that need no quoting in TOML. */
export function isMirrorUrl(text: string): boolean {
  const { rest = '' } = /^https?:\/\/(?<rest>[^/]*)(\/[A-Za-z0-9._~/-]*)?$/.exec(text)?.groups ?? {};
  return isHostAndPort(rest);
}

/**
 * Formats that both Go programs and curl accept: a name or address with or without a port, `.domain`, an IPv4 range.
 */
export function isNoProxyEntry(text: string): boolean {
  return isHostAndPort(text.replace(/^\*?\./, '')) || parseRange(text) !== undefined;
}

const BUCKET = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/;

/** The name of a bucket in an object store. */
export function isBucketName(text: string): boolean {
  return BUCKET.test(text);
}

/** `s3://bucket/folder`. Names of folders have only characters that need no encoding in URLs. */
export function isBucketFolder(text: string): boolean {
  const { bucket = '' } = /^s3:\/\/(?<bucket>[^/]+)(\/[A-Za-z0-9._-]+)*\/?$/.exec(text)?.groups ?? {};
  return isBucketName(bucket) && !/\/\.{1,2}(\/|$)/.test(text);
}

/** The name of a region. Stores other than AWS have their own ones. */
export function isRegion(text: string): boolean {
  return /^[A-Za-z0-9_-]{1,64}$/.test(text);
}

/** The user name for a registry. It may not contain a colon, which would end it (RFC 7617). */
export function isRegistryUser(text: string): boolean {
  return /^[^\s:\p{Cc}]+$/u.test(text);
}

/** The name of an environment variable. */
export function isVariableName(text: string): boolean {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(text);
}
