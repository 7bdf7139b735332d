import type { Severity } from '../finding.ts';

const DAY_MS = 86_400_000;
const LEAST_DAYS = 30;

interface Expiring {
  readonly subject: string;
  readonly notAfter: string;
}

/**
 * Describes a certificate that has expired (error) or expires within 30 days (warning).
 * Undefined for other certificates.
 */
export function nearExpiry(
  path: string,
  { subject, notAfter }: Expiring,
  now: Date,
): { readonly severity: Severity; readonly line: string } | undefined {
  const days = Math.floor((Date.parse(notAfter) - now.getTime()) / DAY_MS);
  if (days >= LEAST_DAYS) return undefined;
  const when = days < 0 ? `has been expired since ${notAfter}` : `expires in ${days} days, at ${notAfter}`;
  return { severity: days < 0 ? 'error' : 'warning', line: `${path} (${subject}) ${when}` };
}
