import { X509Certificate } from 'node:crypto';
import { keepRecent } from '../../util/keep-results.ts';
import { plainAddress } from '../machine/addresses.ts';
import type { CertificateFact } from '../machine/machine-facts.ts';
import { blocksOf } from '../observe/sections.ts';
import { TEXT_LIMIT_BYTES } from '../section-script.ts';
import { awkForEach } from './awk-program.ts';
import { caNoticeMs } from '../../model/certificates.ts';

/** `certificates(FILE)` for awk returns the certificates in a file. A key in the same file stays on the machine. */
export const AWK_CERTIFICATES = String.raw`
function certificates(path,   line, size, isInside, out) {
  while ((getline line < path) > 0 && (size += length(line) + 1) <= ${TEXT_LIMIT_BYTES}) {
    if (line ~ /-BEGIN /) isInside = line ~ /-BEGIN CERTIFICATE-/
    if (isInside && line !~ /#/) out = out line "\n"
    if (line ~ /-END CERTIFICATE-+[^-]*$/) isInside = 0
  }
  close(path)
  return out
}`;

/** Shell that prints what `parseCertificates` reads about the regular files `$@`. */
export const PRINT_CERTIFICATES = awkForEach('print "#" file; print certificates(file)', AWK_CERTIFICATES);

/**
 * A readable certificate with the fields that are compared often.
 * The getters of `X509Certificate` decode them again on each call.
 */
export interface RawCertificate {
  readonly certificate: X509Certificate;
  readonly subject: string;
  readonly issuer: string;
  /** SHA-256 of the whole certificate, hexadecimal. */
  readonly fingerprint: string;
}

const [BEGIN, END] = ['-----BEGIN CERTIFICATE-----', '-----END CERTIFICATE-----'];
/** All nodes have the same CAs, and a run looks at the nodes several times. */
const recent = keepRecent<RawCertificate>(200);

/** The certificates of a PEM text. Unreadable ones are left out. */
export function rawCertificatesIn(text: string): readonly RawCertificate[] {
  const blocks = text.split(BEGIN).slice(1);
  return blocks.flatMap((block) => {
    const end = block.indexOf(END);
    const pem = `${BEGIN}${block.slice(0, end)}${END}`;
    try {
      return end === -1 ? [] : [recent(pem, () => rawCertificate(new X509Certificate(pem)))];
    } catch {
      return [];
    }
  });
}

function rawCertificate(certificate: X509Certificate): RawCertificate {
  const { subject, issuer, fingerprint256 } = certificate;
  return { certificate, subject, issuer, fingerprint: fingerprint256.replaceAll(':', '').toLowerCase() };
}

/** The certificates of each file. */
export function parseCertificates(
  text: string,
): readonly (readonly [path: string, found: readonly RawCertificate[]])[] {
  return blocksOf(text).map(([path, pem]) => [path, rawCertificatesIn(pem)]);
}

/** Clocks differ a little. Kubernetes dates its certificates back by as much. */
const CLOCK_SLACK_MS = 300_000;
const DAY_MS = 86_400_000;

export const startsLater = (notBefore: string, nowMs: number): boolean =>
  Date.parse(notBefore) > nowMs + CLOCK_SLACK_MS;

export function certificateFact(
  { certificate, subject, issuer, fingerprint }: RawCertificate,
  nowMs = Infinity,
): CertificateFact {
  const { validFrom, validTo } = certificate;
  const lifeMs = Date.parse(validTo) - Date.parse(validFrom);
  const isShortLived = subject.includes('CN=system:node:') && lifeMs <= DAY_MS + CLOCK_SLACK_MS;
  const names = (certificate.subjectAltName ?? '').split(', ');
  const tagged = (tag: string) => [
    ...new Set(names.filter((name) => name.startsWith(tag)).map((name) => name.slice(tag.length))),
  ];
  return {
    subject: subject.replaceAll('\n', ', '),
    issuer: issuer.replaceAll('\n', ', '),
    names: tagged('DNS:'),
    addresses: tagged('IP Address:').map(plainAddress),
    notAfter: new Date(validTo).toISOString(),
    ...(startsLater(validFrom, nowMs) && { startsAt: new Date(validFrom).toISOString() }),
    ...(isShortLived && { isShortLived }),
    ...(certificate.ca && caNoticeMs(lifeMs) < caNoticeMs() && { caLifeMs: lifeMs }),
    fingerprint,
  };
}
