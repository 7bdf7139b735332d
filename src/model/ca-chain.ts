import { X509Certificate } from 'node:crypto';
import { certificateBlocks, certificatesIn } from './pem.ts';

/**
 * On control planes whose CA is an intermediate: the CAs of `ca.crt`, followed by their issuers. Pods get it.
 * `ca.crt` must never have an issuer, because API servers and kubelets would then accept all logins below it.
 */
export const CA_CHAIN = '/etc/kubernetes/pki/ca-chain.crt';

/** The cluster's CA is an intermediate of the user's company. */
export interface CompanyCa {
  /** The intermediate, then its issuers up to the root, as PEM. Absent if its file cannot be used. */
  readonly chain?: string;
}

/** The readable certificates in a text. */
export const readCertificates = (text: string): readonly X509Certificate[] =>
  certificateBlocks(text).flatMap((pem) => (certificatesIn(pem) === undefined ? [] : new X509Certificate(pem)));

export const pemOf = (certificates: readonly X509Certificate[]): string => certificates.map(String).join('');

/** Node gives no subject for an empty name. */
export const nameOf = ({ subject = 'without a name' }: Partial<X509Certificate>): string =>
  subject.replaceAll('\n', ', ').replaceAll(/\p{C}/gu, '?');

export const isRoot = (certificate: X509Certificate): boolean => hasSigned(certificate, certificate);

export const isIntermediate = (certificate: X509Certificate): boolean => certificate.ca && !isRoot(certificate);

export const isSame = (a: X509Certificate, b: X509Certificate): boolean => a.raw.equals(b.raw);

function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  try {
    return certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey);
  } catch {
    // OpenSSL does not know the type of the key.
    return false;
  }
}

/** The certificate and its issuers, as far as the pool has them. Earlier ones in the pool have precedence. */
export function chainFrom(certificate: X509Certificate, pool: readonly X509Certificate[]): readonly X509Certificate[] {
  const issuer = isRoot(certificate) ? undefined : pool.find((each) => hasSigned(each, certificate));
  // Two CAs may have signed each other.
  const rest = pool.filter((each) => each !== issuer);
  return [certificate, ...(issuer === undefined ? [] : chainFrom(issuer, rest))];
}

/** The issuers of the CAs in a text, each once, as PEM, unless the text has them. Empty for self-signed CAs. */
export function issuersOf(cas: string, pool: string): string {
  const own = readCertificates(cas).filter(isIntermediate);
  const known = own.length === 0 ? [] : readCertificates(pool);
  const issuers = new Set(own.flatMap((ca) => chainFrom(ca, known).slice(1).map(String)));
  return [...issuers].filter((pem) => !cas.includes(pem)).join('');
}

/** OpenSSL accepts a server only with the chain up to a root. */
export const withIssuers = (cas: string, pool: string): string => cas + issuersOf(cas, pool);
