import { RENEWAL_DAYS } from '../../model/renewal-days.ts';
import type { Check } from './check.ts';

/** Only a lifetime in the file is checked. Files without one have always been allowed up to 300 renewal days. */
export const checkCertificateLifetime: Check = ({ spec }) => {
  const { certificateLifetimeDays: days, certificateRenewalDays: renewal = RENEWAL_DAYS } = spec?.controlPlane ?? {};
  if (days === undefined || days >= 2 * renewal) return [];
  return [
    {
      code: 'lifetime-days-invalid',
      path: ['spec', 'controlPlane', 'certificateLifetimeDays'],
      message: `certificateLifetimeDays ${days} is less than twice certificateRenewalDays, which is ${renewal}`,
      fix: `write at least ${2 * renewal}, or set certificateRenewalDays to ${Math.floor(days / 2)}`,
    },
  ];
};
