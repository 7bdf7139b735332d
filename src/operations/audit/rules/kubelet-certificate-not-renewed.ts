import { valueOf } from '../../../facts/machine/components.ts';
import { KUBELET_CLIENT_CERTIFICATE } from '../../../facts/kubernetes-paths.ts';
import type { MachineCertificate } from '../facts/audit-facts.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';

/** A kubelet renews its certificate after 70 to 90 % of its lifetime (client-go, util/certificate). */
const LATEST_RENEWAL = 0.92;

/** Whether the kubelet renews its client certificate. Undefined if its configuration could not be read. */
function rotates({ facts }: Machine, flag: string | undefined): boolean | undefined {
  if (flag !== undefined) return flag !== 'false';
  return facts?.kubeletConfig.state === 'known'
    ? facts.kubeletConfig.value.fields['rotateCertificates']?.text === 'true'
    : undefined;
}

function isOverdue({ notBefore, notAfter }: MachineCertificate, now: Date): boolean {
  const [from, to] = [Date.parse(notBefore), Date.parse(notAfter)];
  return now.getTime() < to && now.getTime() > from + (to - from) * LATEST_RENEWAL;
}

/**
 * See kubernetes 71825. The kubelet writes the renewed certificate to a file,
 * but its kubeconfig may contain a copy of the first one.
 */
export const kubeletCertificateNotRenewed = defineAuditRule({
  code: 'kubelet-certificate-not-renewed',
  severity: 'warning',
  title: 'a kubelet will lose its login to the cluster',
  why: 'the kubelet uses a certificate that nobody renews. When it expires, the node drops out of the cluster',
  fix:
    `in the kubelet's kubeconfig, set client-certificate and client-key to ${KUBELET_CLIENT_CERTIFICATE} ` +
    'in place of the embedded data. Set rotateCertificates to true in its configuration, and restart it',
  judge: (view) =>
    seenMachines(view).flatMap((machine) => {
      const kubelet = componentOn(machine, 'kubelet');
      const path = valueOf(kubelet, 'kubeconfig') ?? '';
      const kubeconfig = machine.facts.kubeconfigs[path];
      const certificate = kubeconfig?.clientCertificate;
      if (kubeconfig === undefined || certificate === undefined) return [];
      const end = `it expires at ${certificate.notAfter}`;
      const evidence = [
        ...(kubeconfig.embedsCertificate === true
          ? [`${path} contains a copy of the client certificate, which is never renewed: ${end}`]
          : []),
        ...(rotates(machine, valueOf(kubelet, 'rotate-certificates')) === false
          ? [`the kubelet does not renew its client certificate (rotateCertificates): ${end}`]
          : []),
      ];
      const overdue =
        evidence.length === 0 && isOverdue(certificate, view.now)
          ? [`its client certificate should have been renewed by now, but was not: ${end}`]
          : [];
      return complainOf([...evidence, ...overdue], { node: machine.name });
    }),
});
