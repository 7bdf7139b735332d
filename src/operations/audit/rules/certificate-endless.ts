import type { MachineCertificate } from '../facts/audit-facts.ts';
import { count } from '../../../util/count.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';

const YEAR_MS = 365.25 * 86_400_000;
const MOST_YEARS = 10;
/** kubeadm's CAs are valid for ten years. Someone may have chosen twice as long on purpose. */
const MOST_YEARS_OF_AUTHORITY = 25;

export const certificateEndless = defineAuditRule({
  code: 'certificate-endless',
  severity: 'warning',
  title: 'certificates are valid for decades',
  why:
    'etcd and kubeadm cannot revoke certificates. ' +
    'A key from an old disk or a backup gives access for decades, and nobody practises the renewal',
  fix:
    'reissue them with the tool that made them: for one year, and their CA for ten years. ' +
    'In a cluster that kubewright has adopted, run kubewright certs rotate-ca',
  judge: (view) => {
    const evidence = seenMachines(view).flatMap(({ name, facts }) => {
      const long = Object.entries(facts.certificates).filter(
        ([, certificate]) => yearsOf(certificate) > (isAuthority(certificate) ? MOST_YEARS_OF_AUTHORITY : MOST_YEARS),
      );
      const [first] = long;
      return first === undefined
        ? []
        : [
            `${name}: ${count(long.length, 'certificate')}, such as ${first[0]} (${first[1].subject}), ` +
              `valid for ${Math.round(yearsOf(first[1]))} years, until ${first[1].notAfter}`,
          ];
    });
    return complainOf(evidence);
  },
});

function yearsOf({ notBefore, notAfter }: MachineCertificate): number {
  return (Date.parse(notAfter) - Date.parse(notBefore)) / YEAR_MS;
}

function isAuthority({ isCA, subject, issuer }: MachineCertificate): boolean {
  return isCA || subject === issuer;
}
