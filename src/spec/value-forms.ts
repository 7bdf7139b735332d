import ipaddr from 'ipaddr.js';
import type { Taint } from '../model/cluster.ts';
import { LONGEST_LABEL, isDnsLabel, isLabelKey, isLabelValue, isSubdomain } from '../model/object-names.ts';
import { isIPv4Address } from '../model/ranges.ts';

const TAINT = /^(?<key>[^=:]+)(=(?<value>[^=:]*))?:(?<effect>NoSchedule|PreferNoSchedule|NoExecute)$/;
/**
 * `api.NAME.kubewright.internal` is also a common name in certificates, which may have at most 64 characters (RFC 5280,
 * ub-common-name).
 */
const LONGEST_CLUSTER_NAME = 40;

export function isClusterName(text: string): boolean {
  return text.length <= LONGEST_CLUSTER_NAME && isDnsLabel(text);
}

/**
 * A node name is also the value of `kubernetes.io/hostname`, so it may have at most 63 characters.
 * An address is not allowed.
 */
export function isNodeName(text: string): boolean {
  return text.length <= LONGEST_LABEL && isSubdomain(text) && !isIPv4Address(text) && text !== 'localhost';
}

/** A DNS name, an IPv4 address or an IPv6 address. The first part of a name may be `*`. */
export function isCertSan(text: string): boolean {
  if (/^[\d.]+$/.test(text)) return isIPv4Address(text);
  if (text.includes(':')) return ipaddr.IPv6.isValid(text) && !text.includes('%');
  return isSubdomain(text.startsWith('*.') ? text.slice(2) : text);
}

export function isTaint(text: string): boolean {
  return parseTaint(text) !== undefined;
}

/** Parses `key=value:Effect` or `key:Effect`. Returns undefined for anything else. */
export function parseTaint(text: string): Taint | undefined {
  const { key = '', value = '', effect } = TAINT.exec(text)?.groups ?? {};
  if (!isLabelKey(key) || !isLabelValue(value) || !isEffect(effect)) return undefined;
  return { key, value, effect };
}

function isEffect(text: string | undefined): text is Taint['effect'] {
  return text === 'NoSchedule' || text === 'PreferNoSchedule' || text === 'NoExecute';
}

export const LAST_PORT = 65_535;

/** A host for ssh: a name or an address. ssh must not take it for an option. */
export function isSshHost(text: string): boolean {
  return /^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$/.test(text) || (text.includes(':') && ipaddr.IPv6.isValid(text));
}

/**
 * A login name as in useradd(8), and with dots and capitals for directory services. ssh and sudo must
 * not take it for anything else.
 */
export function isSshUser(text: string): boolean {
  return /^[A-Za-z_][A-Za-z0-9_.-]{0,63}$/.test(text);
}

/** `[user@]host[:port]`, or several with commas, in the format of ssh's `-J`. */
export function isJump(text: string): boolean {
  return text.split(',').every((hop) => {
    const { host = '', port } =
      /^([A-Za-z0-9_][A-Za-z0-9_.-]*@)?(?<host>[^@:]+|\[[^\]]+\])(:(?<port>\d{1,5}))?$/.exec(hop)?.groups ?? {};
    const isPort = port === undefined || (Number(port) >= 1 && Number(port) <= LAST_PORT);
    return isSshHost(host.replace(/^\[(.*)\]$/, '$1')) && isPort;
  });
}

/** A path that is not empty and has no control characters. `~` may only stand for the user's own home directory. */
export function isUsablePath(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- the pattern must match control characters
  return text !== '' && !/[\u0000-\u001f\u007f]/.test(text) && !/^~[^/]/.test(text) && text !== '~';
}
