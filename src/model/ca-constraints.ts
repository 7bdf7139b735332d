import type { X509Certificate } from 'node:crypto';
import ipaddr from 'ipaddr.js';

/** An element of DER (X.690). Node does not show the constraints of a certificate. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
}

const LONG_FORM = 0x80;
const TAG = { integer: 0x02, extensions: 0xa3, permitted: 0xa0, excluded: 0xa1, dns: 0x82, address: 0x87 } as const;
/** Constraints on mail addresses and URIs. The certificates of a cluster have neither. */
const UNUSED_NAMES: ReadonlySet<number> = new Set([0x81, 0x86]);
const OID = { basicConstraints: '551d13', nameConstraints: '551d1e' } as const;
/** MD5 and SHA-1 with RSA, and SHA-1 with ECDSA. */
const WEAK_SIGNATURES: ReadonlySet<string> = new Set(['2a864886f70d010104', '2a864886f70d010105', '2a8648ce3d0401']);

/** Throws a `RangeError` for lengths that are not DER. */
function inside(parent: Pick<Element, 'content'> | undefined): readonly Element[] {
  const elements: Element[] = [];
  let rest = parent?.content ?? Buffer.alloc(0);
  while (rest.length > 0) {
    const first = rest.readUInt8(1);
    const start = 2 + Math.max(0, first - LONG_FORM);
    const end = start + (first < LONG_FORM ? first : rest.readUIntBE(2, first - LONG_FORM));
    elements.push({ tag: rest.readUInt8(0), content: rest.subarray(start, end) });
    rest = rest.subarray(end);
  }
  return elements;
}

const partsOf = ({ raw }: X509Certificate): readonly Element[] => inside(inside({ content: raw })[0]);
const oidOf = (sequence: Element | undefined): string => inside(sequence)[0]?.content.toString('hex') ?? '';

/** The fields of an extension whose value is a sequence (RFC 5280, 4.1). */
function fieldsOf(certificate: X509Certificate, oid: string): readonly Element[] {
  const [list] = inside(inside(partsOf(certificate)[0]).find(({ tag }) => tag === TAG.extensions));
  const value = inside(inside(list).find((extension) => oidOf(extension) === oid)).at(-1);
  return inside(inside(value)[0]);
}

export const hasWeakSignature = (certificate: X509Certificate): boolean =>
  WEAK_SIGNATURES.has(oidOf(partsOf(certificate)[1]));

/** How many CAs may follow below this one. */
export function pathLengthOf(certificate: X509Certificate): number {
  const limit = fieldsOf(certificate, OID.basicConstraints).find(({ tag }) => tag === TAG.integer);
  return limit === undefined ? Infinity : Number.parseInt(limit.content.toString('hex'), 16);
}

function subtreesOf(certificate: X509Certificate, list: number): readonly Element[] {
  const subtrees = inside(fieldsOf(certificate, OID.nameConstraints).find(({ tag }) => tag === list));
  return subtrees.flatMap((subtree) => inside(subtree).slice(0, 1));
}

/** Such as constraints on subjects, which Kubernetes chooses itself. */
export const hasOtherNameConstraints = (certificate: X509Certificate): boolean =>
  [TAG.permitted, TAG.excluded]
    .flatMap((list) => subtreesOf(certificate, list))
    .some(({ tag }) => tag !== TAG.dns && tag !== TAG.address && !UNUSED_NAMES.has(tag));

/** The DNS names and IP addresses that no certificate below this CA may have (RFC 5280, 4.2.1.10). */
export function forbiddenNames(certificate: X509Certificate, names: readonly string[]): readonly string[] {
  const [permitted, excluded] = [subtreesOf(certificate, TAG.permitted), subtreesOf(certificate, TAG.excluded)];
  return names.filter((name) => {
    const isAddress = name.includes(':') || ipaddr.IPv4.isValidFourPartDecimal(name);
    const isOfType = ({ tag }: Element): boolean => tag === (isAddress ? TAG.address : TAG.dns);
    const covers = (base: Element): boolean => isOfType(base) && (isAddress ? hasAddress : hasName)(base.content, name);
    return excluded.some(covers) || (permitted.some(isOfType) && !permitted.some(covers));
  });
}

/** The range is an address, followed by its mask. */
function hasAddress(range: Buffer, address: string): boolean {
  const bytes = ipaddr.parse(address).toByteArray();
  return (
    range.length === 2 * bytes.length &&
    bytes.every((byte, index) => ((byte ^ range.readUInt8(index)) & range.readUInt8(bytes.length + index)) === 0)
  );
}

function hasName(base: Buffer, name: string): boolean {
  const [domain, lower] = [base.toString('latin1').toLowerCase(), name.toLowerCase()];
  return domain === '' || lower === domain || lower.endsWith(domain.startsWith('.') ? domain : `.${domain}`);
}
