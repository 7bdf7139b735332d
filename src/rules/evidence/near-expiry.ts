import type { Severity } from '../finding.ts';
import { isCaDue } from '../../model/certificates.ts';

const DAY_MS = 86_400_000;
const LEAST_DAYS = 30;
/** A kubelet renews its certificate at the latest when a tenth of its life is left. */
const OVERDUE_MS = DAY_MS / 12;

interface Expiring {
  readonly subject: string;
  readonly notAfter: string;
  readonly isShortLived?: true;
  readonly caLifeMs?: number;
}

interface Near {
  /** An error if it has expired, else a warning. */
  readonly severity: Severity;
  readonly line: string;
}

/** Describes a certificate that has expired or expires within 30 days. Undefined for other certificates. */
export function nearExpiry(path: string, certificate: Expiring, now: Date): Near | undefined {
  const leftMs = Date.parse(certificate.notAfter) - now.getTime();
  const isFine = leftMs >= LEAST_DAYS * DAY_MS || (certificate.isShortLived === true && leftMs > OVERDUE_MS);
  return isFine ? undefined : described(path, certificate, now);
}

/** The same for a CA that is due for rotation. */
export function nearCaExpiry(path: string, ca: Expiring, now: Date): Near | undefined {
  return isCaDue(ca.notAfter, ca.caLifeMs, now.getTime()) ? described(path, ca, now) : undefined;
}

function described(path: string, { subject, notAfter }: Expiring, now: Date): Near {
  const days = Math.floor((Date.parse(notAfter) - now.getTime()) / DAY_MS);
  const when = days < 0 ? `has been expired since ${notAfter}` : `expires in ${days} days, at ${notAfter}`;
  return { severity: days < 0 ? 'error' : 'warning', line: `${path} (${subject}) ${when}` };
}
