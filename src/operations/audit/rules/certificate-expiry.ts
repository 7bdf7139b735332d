import { nearExpiry } from '../../../rules/evidence/near-expiry.ts';
import { complainBySeverity } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { certificatesInUse } from './evidence/certificates-in-use.ts';

export const auditedCertificateExpiry = defineAuditRule({
  code: 'certificate-expiry',
  severity: 'warning',
  title: 'a certificate in use expires within 30 days',
  why:
    'nobody accepts an expired certificate, so the control plane, etcd or the node stops working. ' +
    'On machines that were set up together, this happens at the same time',
  fix:
    'run kubewright certs renew. In clusters of other tools, run kubeadm certs renew all on the machine, ' +
    'and restart its static pods. The kubelet renews its own certificate: if it does not, read journalctl -u kubelet',
  grades: 'an error if it has expired',
  judge: (view) =>
    seenMachines(view).flatMap((machine) => {
      const near = certificatesInUse(machine).flatMap(
        ({ path, certificate }) => nearExpiry(path, certificate, view.now) ?? [],
      );
      return complainBySeverity(near, (some, severity) => ({
        evidence: some.map(({ line }) => line),
        node: machine.name,
        ...(severity === 'error' && { title: 'a certificate in use has expired' }),
      }));
    }),
});
