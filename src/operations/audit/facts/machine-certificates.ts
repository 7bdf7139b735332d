import { createHash } from 'node:crypto';
import { certificateFact, type RawCertificate } from '../../../facts/probes/certificates.ts';
import type { MachineCertificate } from './audit-facts.ts';

/** Removes duplicate certificates. */
export function distinctCertificates(certificates: readonly RawCertificate[]): readonly RawCertificate[] {
  return [...new Map(certificates.map((each) => [each.fingerprint, each])).values()];
}

/** The fields of a certificate that an audit keeps. `others` are all certificates found with it. */
export function machineCertificate(raw: RawCertificate, others: readonly RawCertificate[]): MachineCertificate {
  const { certificate } = raw;
  return {
    ...certificateFact(raw),
    notBefore: new Date(certificate.validFrom).toISOString(),
    isCA: certificate.ca,
    publicKey: createHash('sha256')
      .update(certificate.publicKey.export({ type: 'spki', format: 'der' }))
      .digest('hex'),
    signedBy: [...new Set(others.filter((other) => isSigner(other, raw)).map((other) => other.fingerprint))].sort(),
  };
}

/**
 * A self-signed certificate without extensions, such as etcd's from openssl, can also sign.
 * It does not matter whether it says that it is a CA.
 */
function isSigner(candidate: RawCertificate, { issuer, certificate }: RawCertificate): boolean {
  try {
    return candidate.subject === issuer && certificate.verify(candidate.certificate.publicKey);
  } catch {
    return false;
  }
}
