import { startsLater } from '../../../facts/probes/certificates.ts';
import { defineAuditRule } from './audit-rule.ts';
import { certificatesInUse } from './evidence/certificates-in-use.ts';
import { seenMachines } from './evidence/machine.ts';
import { EARLY_CERTIFICATE } from '../../../rules/evidence/early-certificate-texts.ts';
import { complainOf } from '../../../rules/rule.ts';

export const auditedEarlyCertificate = defineAuditRule({
  ...EARLY_CERTIFICATE,
  fix:
    'check the clocks of the control planes and of your workstation. Then run kubewright certs renew, ' +
    'or renew the certificate with the tool that made the cluster',
  judge: (view) =>
    seenMachines(view).flatMap((machine) => {
      const evidence = certificatesInUse(machine)
        .filter(({ certificate }) => startsLater(certificate.notBefore, view.now.getTime()))
        .map(({ path, certificate }) => `${path} is not valid before ${certificate.notBefore}`);
      return complainOf(evidence, { node: machine.name });
    }),
});
